# shellcheck shell=bash disable=SC2034
# What the scripts beside this file need under ../compare. Each defines p_up and p_mount, then calls main.
# compare runs them in a scratch directory and in private namespaces, whose end stops all daemons.

DIR=$PWD
MOUNT=$PWD/mnt
SECOND_MOUNT=$PWD/second
NS=/proc/self/ns/net

die() {
  echo "${0##*/}: $*" >&2
  exit 1
}

need() { # PROGRAM...
  local program
  for program; do command -v "$program" >/dev/null || die "$program is not installed"; done
}

ns_up() { ip link set lo up; }

nsx() { "$@"; }

wait_mnt() { mountpoint -q "$1" || die "$1 is not mounted"; }

um() { umount "$1"; }

load_env() { mountpoint -q "$MOUNT"; }

main() {
  case $* in
    check) need ip unshare git sqlite3 ;;
    up)
      ns_up
      mkdir "$MOUNT" "$SECOND_MOUNT"
      touch bench-options # p_up may add options of mount-bench
      p_up
      p_mount "$MOUNT"
      p_mount "$SECOND_MOUNT"
      ;;
    remount-second) um "$SECOND_MOUNT" && p_mount "$SECOND_MOUNT" ;;
    remount) um "$MOUNT" && p_mount "$MOUNT" ;;
    *) die "run this through benchmarks/compare" ;;
  esac
}
