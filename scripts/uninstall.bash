# shellcheck shell=bash
# Taking back what ./quickstart did to a machine, but for the data. Sourced by ./quickstart.

uninstall() {
  local helper cache packages=$state_home/quickstart.packages
  local -a all=() kept=() absent=()
  [[ ! -e $(instances_file) ]] || mapfile -t all <"$(instances_file)"
  for data in ${all[@]+"${all[@]}"}; do
    if ! read_state; then
      absent+=("$data") # stays on the list: its disk may only not be mounted
      continue
    fi
    stop_instance
    [[ $mount_point != "$MOUNT_POINT_DEFAULT" ]] || rmdir "$mount_point" 2>/dev/null || true
    if [[ $wipe == yes ]]; then
      wipe_instance
      forget_instance
    else
      kept+=("$data")
    fi
  done
  for helper in "${MOUNT_HELPERS[@]/#//sbin/}"; do
    if ((EUID == 0)) && [[ $(readlink "$helper") == "$root"/bin/* ]]; then rm "$helper"; fi
  done
  if [[ -e $root/target && ! -w $root/target ]]; then
    say "DistFS is stopped; what was built in $root is another's and stays."
  else
    rm -rf "$root/target" "$root"/*/target
    say "DistFS is stopped, and what was built in $root is removed."
  fi
  ((${#kept[@]} == 0)) || say "Its data stays (--uninstall --wipe removes it too): ${kept[*]@Q}"
  for data in ${absent[@]+"${absent[@]}"}; do
    say "No data is in $data, where an instance was: it was removed, or its disk is not mounted."
  done
  [[ ! -s $packages ]] ||
    say "These packages were installed for it: apt-get remove $(sort -u "$packages" | tr '\n' ' ')"
  # It stays, like the packages: other checkouts may run on it.
  cache=$(own_jdk_cache)
  [[ ! -d $cache ]] || say "A JDK was fetched for it: rm -r ${cache@Q}"
  if ((${#kept[@]} + ${#absent[@]} == 0)); then
    rm -f "$packages" "$(instances_file)" "$state_home/quickstart.lock"
    rmdir "$state_home" 2>/dev/null || true # others' files are there
  fi
}
