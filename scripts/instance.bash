# shellcheck shell=bash
# One instance of the quick start: a data folder, its server processes and its mount. Sourced by
# ./quickstart, which sets `data`. Layout of the data folder:
#
#   quickstart.state   what was started: mode, port, mount point (the mark of a folder of ours)
#   embedded/          the data of the embedded server, or
#   server-N/          the data of server process N, with server-N.yaml
#   capacity           what each of several servers may take
#   run/*.pid log/*.log

readonly HOST=127.0.0.1
readonly PORT_DEFAULT=7400
readonly STOP_SECONDS_MAX=60
readonly READY_SECONDS_MAX=60
readonly LOCK_SECONDS_MAX=300

state_file() { printf '%s/quickstart.state' "$data"; }

# Sets mode, port and mount_point as they were at the last start; fails where there was none.
read_state() {
  local key value
  [[ -r $(state_file) ]] || return 1
  while IFS='=' read -r key value; do
    case $key in
      mode) mode=$value ;;
      port) port=$value ;;
      mount_point) mount_point=$value ;;
      *) die "$(state_file) has an unknown line: $key" ;;
    esac
  done <"$(state_file)"
}

write_state() {
  local new
  new=$(state_file).new
  printf 'mode=%s\nport=%s\nmount_point=%s\n' "$mode" "$port" "$mount_point" >"$new"
  mv "$new" "$(state_file)"
}

# The data folders of all instances, the one started last at the end.
instances_file() { printf '%s/quickstart.last' "$state_home"; }

last_instance() { tail -n 1 "$(instances_file)" 2>/dev/null || true; }

forget_instance() {
  local new
  new=$(instances_file).new
  grep -vsxF -- "$data" "$(instances_file)" >"$new" || true # nothing is left
  mv "$new" "$(instances_file)"
}

remember_instance() {
  forget_instance
  printf '%s\n' "$data" >>"$(instances_file)"
}

# Has one quickstart at a time work on the machine's instances. Servers started meanwhile must not
# have the descriptor: 9>&-. A mount gives it up itself.
lock_instances() {
  mkdir -p "$state_home"
  exec 9>"$state_home/quickstart.lock"
  flock -w "$LOCK_SECONDS_MAX" 9 || die "another quickstart has been at work for $LOCK_SECONDS_MAX s"
}

# Prints the process id in file run/$1.pid where that is a live process of this instance. The command
# line is looked at because ids are used again after a reboot; that of older versions names a class.
live_pid() {
  local file=$data/run/$1.pid pid
  [[ -r $file ]] || return 1
  read -r pid <"$file" || [[ -n $pid ]] || return 1
  [[ $pid =~ ^[0-9]+$ ]] || return 1
  tr '\0' ' ' 2>/dev/null <"/proc/$pid/cmdline" | grep -E '^distfs-| io\.distfs\.' |
    grep -qF -- " $data/" || return 1
  printf '%s\n' "$pid"
}

# The number of server processes: none where the server is embedded in the mount.
server_count() {
  if [[ $mode == embedded ]]; then echo 0; else echo "${mode#servers-}"; fi
}

# The addresses that clients use, by commas.
server_addresses() {
  local count n addresses=
  count=$(server_count)
  if ((count == 0)); then
    printf '%s:%s' "$HOST" "$port"
    return
  fi
  for ((n = 1; n <= count; n++)); do
    addresses+=${addresses:+,}$HOST:$((port + n))
  done
  printf '%s' "$addresses"
}

# Prints "TYPE SOURCE" of what is mounted on folder $1, the topmost; nothing where nothing is.
mounted_on() {
  { findmnt -n -r -o FSTYPE,SOURCE --mountpoint "$1" 2>/dev/null || true; } | tail -n 1
}

is_distfs_mount() { [[ $(mounted_on "$1") =~ ^fuse(blk)?\.distfs\  ]]; }

# Succeeds where df answers; a mount whose process is gone or stuck does not, so that is bounded.
df_works() { timeout 10 df -P "$1" >/dev/null 2>&1; }

# Succeeds for a mount whose process is gone. One that fails otherwise, or is slow, may be somebody's.
is_dead_mount() {
  local answer
  answer=$(LC_ALL=C timeout 10 df -P "$1" 2>&1 >/dev/null) || true
  [[ $answer == *'Transport endpoint is not connected'* ]]
}

unmount() {
  if ((EUID == 0)); then
    umount "$@"
  else
    local option=-u
    [[ $1 != -l ]] || { option=-uz && shift; }
    "$(command -v fusermount || command -v fusermount3)" "$option" "$1"
  fi
}

# Waits until process $1 has ended, at most STOP_SECONDS_MAX; fails where it lives on.
await_end() {
  local pid=$1 deadline=$((SECONDS + STOP_SECONDS_MAX))
  while kill -0 "$pid" 2>/dev/null; do
    ((SECONDS < deadline)) || return 1
    sleep 0.1
  done
}
