# shellcheck shell=bash
# What would keep an instance (instance.bash) from starting, found before anything is installed,
# downloaded or built. Changes nothing. Sourced by ./quickstart.

# What a build leaves in the checkout, what Maven downloads for the first, and what a server with
# nothing in it takes; measured, with some room.
readonly BUILD_MIB=300
readonly DOWNLOAD_MIB=300
readonly SERVER_MIB=300
# A JDK from conda-forge, the largest, with its packages before they are removed.
readonly JDK_MIB=800

# CAP_SYS_ADMIN, as /proc/PID/status counts capabilities; see capabilities(7).
readonly MOUNT_CAPABILITY=21

check_start() {
  refuse_another_shape
  ! live_pid mount >/dev/null || return 0 # it had all that it needs
  refuse_mount_point
  refuse_taken_ports
  refuse_missing_rights
  refuse_small_disk
}

# Prints folder $1, or the nearest one above it that exists.
existing_folder() {
  local folder=$1
  while [[ ! -e $folder ]]; do folder=$(dirname "$folder"); done
  printf '%s' "$folder"
}

# Refuses a mount point that is not ours to use. A stale mount of our own is no hindrance.
refuse_mount_point() {
  local mounted hint='run as root, or name a directory that you own: ./quickstart MOUNTPOINT'
  mounted=$(mounted_on "$mount_point")
  if [[ -n $mounted ]]; then
    is_distfs_mount "$mount_point" || die "$mount_point is in use: ${mounted/ / from } is mounted there"
    is_dead_mount "$mount_point" ||
      die "$mount_point is in use by a DistFS mount that is not of $data"
  elif [[ ! -e $mount_point ]]; then
    [[ -w $(existing_folder "$mount_point") ]] || die "$mount_point cannot be made: $hint"
  else
    [[ -d $mount_point ]] || die "$mount_point is not a directory"
    [[ -w $mount_point ]] || die "$mount_point may not be written: $hint"
    [[ -z $(ls -A "$mount_point") ]] || die "$mount_point is not empty"
  fi
}

refuse_missing_rights() {
  local folder capabilities
  for folder in "$data" "$state_home"; do
    [[ -w $(existing_folder "$folder") ]] ||
      die "$folder cannot be made or written; choose a directory that you own with --data"
  done
  is_built || [[ -w $(existing_folder "$root/target") ]] ||
    die "$root is not built, and you may not write there: build it as its owner, or clone it to a directory that you own"
  if ((EUID == 0)); then
    capabilities=$(sed -n 's/^CapEff:[[:space:]]*//p' /proc/self/status)
    ((0x$capabilities >> MOUNT_CAPABILITY & 1)) ||
      die "mounting needs the capability CAP_SYS_ADMIN: start the container with --cap-add SYS_ADMIN --device /dev/fuse"
  elif [[ -e /dev/fuse && ! -w /dev/fuse ]]; then
    die "only root may use /dev/fuse here: run as root, or let everybody: chmod 666 /dev/fuse"
  fi
}

# What goes to the same filesystem is added up.
refuse_small_disk() {
  local count
  local -A mebibytes=() folders=()
  count=$(server_count)
  [[ -e $data/embedded || -e $data/server-1 ]] || expect_space "$data" $((SERVER_MIB * (count > 0 ? count : 1)))
  if ! is_built; then
    expect_space "$root" "$BUILD_MIB"
    [[ -d ~/.m2/repository/org/rocksdb ]] || expect_space ~/.m2 "$DOWNLOAD_MIB"
  fi
  find_java_home javac >/dev/null || expect_space "$(own_jdk_cache)" "$JDK_MIB"
  local disk free
  for disk in "${!mebibytes[@]}"; do
    free=$(df --output=avail -B1M "${folders[$disk]}" | tail -n 1)
    ((free >= mebibytes[$disk])) ||
      die "the disk of ${folders[$disk]} has ${free// /} MiB free, and ${mebibytes[$disk]} MiB are needed"
  done
}

expect_space() { # FOLDER MEBIBYTES
  local folder disk
  folder=$(existing_folder "$1")
  disk=$(stat -c %d "$folder")
  mebibytes[$disk]=$((${mebibytes[$disk]:-0} + $2))
  folders[$disk]=$folder
}
