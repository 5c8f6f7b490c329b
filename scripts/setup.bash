# shellcheck shell=bash
# Setting up a machine: packages, a JDK, the mount helper. Sourced by ./quickstart and ./run-tests.
# Everything here is harmless to repeat and quick when nothing is missing.

# shellcheck source=bin/lib/java.bash
source "$root/bin/lib/java.bash"
# shellcheck source=scripts/jdk.bash
source "$root/scripts/jdk.bash"
# shellcheck source=scripts/maven.bash
source "$root/scripts/maven.bash"

say() { printf '%s\n' "$*"; }

die() {
  printf '%s: %s\n' "${0##*/}" "$*" >&2
  exit 1
}

# Runs a command as root: directly, or through sudo.
as_root() {
  if ((EUID == 0)); then
    "$@"
  elif command -v sudo >/dev/null; then
    sudo "$@"
  else
    die "this needs root, and there is no sudo: $*"
  fi
}

# Succeeds where package $1 is installed.
has_package() {
  [[ $(dpkg-query -W -f '${db:Status-Status}' "$1" 2>/dev/null) == installed ]]
}

# Succeeds where apt could install package $1.
can_install() {
  [[ $(apt-cache policy "$1" 2>/dev/null) =~ Candidate:\ [^\(] ]]
}

# Succeeds for root, and for who may become root; sudo asks for the password where it wants one.
may_install() { ((EUID == 0)) || { command -v sudo >/dev/null && sudo true; }; }

# Fetches apt's package lists, once per run.
update_package_lists() {
  [[ -z ${package_lists_updated-} ]] || return 0
  package_lists_updated=yes
  say "Updating the package lists"
  as_root apt-get update -qq || die "apt-get update failed; is the network there?"
}

# Installs those of the packages named that are missing.
install_packages() {
  local package
  local -a missing=()
  for package in "$@"; do
    has_package "$package" || missing+=("$package")
  done
  ((${#missing[@]})) || return 0
  may_install || die "packages are missing, and you may not install them; ask root for: apt-get install ${missing[*]}"
  for package in "${missing[@]}"; do
    can_install "$package" || update_package_lists
  done
  say "Installing ${missing[*]}"
  if ! try_install "${missing[@]}"; then
    update_package_lists # what the lists name may be gone from the mirror
    try_install "${missing[@]}" || die "apt-get install ${missing[*]} failed"
  fi
  # For --uninstall, which tells what was not there before.
  [[ ! -d ${state_home-} ]] || printf '%s\n' "${missing[@]}" >>"$state_home/quickstart.packages"
}

try_install() {
  as_root env DEBIAN_FRONTEND=noninteractive \
    apt-get install -y -qq --no-install-recommends "$@" >/dev/null
}

# Without apt nothing is installed: what is missing is named instead.
require_apt() {
  command -v apt-get >/dev/null || die "there is no apt-get here; install by hand: $*"
}

# What mounting takes: the kernel's device, and for ordinary users the tool that mounts for them.
ensure_fuse() {
  if ((EUID != 0)) && [[ ! -x /usr/bin/fusermount3 ]]; then
    require_apt "fuse3 (fusermount3)"
    install_packages fuse3
  fi
  [[ -e /dev/fuse ]] || as_root modprobe fuse 2>/dev/null || true
  [[ -e /dev/fuse ]] ||
    die "there is no /dev/fuse: load the kernel module (modprobe fuse), or start the container with --device /dev/fuse"
}

# What only tests need besides: libfuse 2, for the other adapter, and fusermount. The packages fuse and
# fuse3 exclude each other, and either will do.
ensure_libfuse() {
  if ! /sbin/ldconfig -p | grep -q 'libfuse\.so\.2 '; then
    require_apt "libfuse 2 (libfuse.so.2)"
    can_install libfuse2 || can_install libfuse2t64 || update_package_lists
    if can_install libfuse2t64; then
      install_packages libfuse2t64
    else
      install_packages libfuse2
    fi
  fi
  if ! command -v fusermount >/dev/null && ! command -v fusermount3 >/dev/null; then
    require_apt "fuse3 (fusermount3)"
    install_packages fuse3
  fi
}

# A JDK to build and run with: one that is there, else apt's, else one fetched into the user's cache.
# Exports JAVA_HOME, by which Maven, the formatter in Maven's own JVM and the tests find it.
ensure_jdk() {
  local home package=openjdk-$DISTFS_JAVA_MIN-jdk-headless
  if ! home=$(find_java_home javac); then
    if command -v apt-get >/dev/null && may_install; then
      can_install "$package" || update_package_lists
      ! can_install "$package" || install_packages "$package"
    fi
    find_java_home javac >/dev/null || fetch_jdk
    home=$(find_java_home javac) || {
      explain_missing_java javac
      exit 1
    }
  fi
  export JAVA_HOME=$home
}

ensure_curl() {
  if ! command -v curl >/dev/null; then
    require_apt curl
    install_packages curl ca-certificates
  fi
}

# What mount(8) and umount(8) look for in /sbin. Root's mounts may be listed as type fuseblk.distfs.
readonly MOUNT_HELPERS=(mount.fuse.distfs mount.fuseblk.distfs umount.fuse.distfs umount.fuseblk.distfs)

# Links the helpers to this checkout. A file put there by a package is left alone.
ensure_mount_helper() { # any|ours
  local name helper target
  ((EUID == 0)) || return 0
  for name in "${MOUNT_HELPERS[@]}"; do
    helper=/sbin/$name target=$root/bin/${name/fuseblk/fuse}
    [[ $(readlink "$helper" 2>/dev/null) != "$target" ]] || continue
    [[ ! -e $helper || ($(readlink "$helper") == /* && $1 == ours) ]] || continue
    ln -sfn "$target" "$helper"
    [[ $name != mount.fuse.* ]] || say "mount -t fuse.distfs, as fstab uses it, is $target from now on"
  done
}
