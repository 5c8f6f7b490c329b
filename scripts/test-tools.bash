# shellcheck shell=bash
# Installing what the tests need besides the product's build. Sourced by ./run-tests, after setup.bash.

readonly unit_tools=(procps util-linux)
readonly core_tools=(acl attr build-essential e2fsprogs fio git iproute2 psmisc python3 rsync sqlite3 xfsprogs)
readonly extended_tools=(debhelper help2man nftables prometheus shellcheck strace systemd zip zsh)
readonly long_tools=(stress-ng fsmark dbench bonnie++ postmark postgresql debootstrap systemd-container xz-utils)
readonly qemu_tools=(busybox-static kmod qemu-system-x86 socat xz-utils)

is_left_out() { [[ ,$without, == *,$1,* ]]; }

install_tools() {
  require_apt "$*"
  install_packages "$@"
}

# Without root nothing is mounted, and few tools are needed.
ensure_core_tools() {
  install_tools "${unit_tools[@]}"
  ((EUID == 0)) || return 0
  install_tools "${core_tools[@]}"
}

ensure_extended_tools() {
  local had_prometheus
  ensure_core_tools
  if ((EUID != 0)); then
    install_tools shellcheck systemd
    return
  fi
  had_prometheus=$(command -v prometheus || true)
  install_tools "${extended_tools[@]}"
  # Its package starts a service that listens on all interfaces; the tests start their own.
  if [[ -z $had_prometheus && -d /run/systemd/system ]]; then
    systemctl disable --now --quiet prometheus
  fi
  ensure_mount_helper ours
  is_left_out browser || install_tools chromium
  is_left_out s3 || ensure_s3_servers
}

# ensure_long_tools LINES: for those lines of scripts/long-tests.txt.
ensure_long_tools() {
  ((EUID == 0)) || return 0
  if [[ $1 == *KubernetesIT* ]] && ! is_left_out kubernetes; then
    if ! command -v micromamba >/dev/null || ! findmnt -t cgroup -O memory >/dev/null; then
      die "the tests of Kubernetes need micromamba on PATH and cgroup v1; to leave them out, add --without kubernetes"
    fi
  fi
  if [[ $1 == *KernelIT* ]] && ! is_left_out qemu; then
    install_tools "${qemu_tools[@]}"
    update_package_lists # the mirror keeps only the latest kernels
    ensure_guest_kernel debian12 '6\.1\.0-[0-9]+'
    ensure_guest_kernel newest '[0-9][^-]*(-[0-9]+)?'
  fi
  install_tools "${long_tools[@]}"
  # Where Node.js is not Debian's it brings npm along, and Debian's npm conflicts with it.
  command -v npm >/dev/null || install_tools npm
}

# ensure_guest_kernel NAME RELEASE_PATTERN: unpacks the highest such release where VirtualMachine.java looks for it.
ensure_guest_kernel() {
  local directory=${XDG_CACHE_HOME:-$HOME/.cache}/distfs-tests/kernels/$1 package
  local remedy="to leave out the tests on other kernels, add --without qemu"
  package=$(apt-cache search --names-only "^linux-image-$2-amd64\$" | cut -d ' ' -f 1 | sort -V | tail -n 1)
  [[ -n $package && $HOSTTYPE == x86_64 ]] || die "the kernel '$1' needs Debian's package sources for amd64; $remedy"
  if grep -qsxF "$package" "$directory/package" && compgen -G "$directory/modules/*-loop.ko" >/dev/null; then return 0; fi
  say "Unpacking $package in $directory"
  "$(dirname "${BASH_SOURCE[0]}")/unpack-kernel" "$package" "$directory" || die "$package could not be unpacked; $remedy"
}

# Installs SeaweedFS and Garage where S3Server.java looks for them.
ensure_s3_servers() {
  local prefix=${XDG_CACHE_HOME:-$HOME/.cache}/distfs-tests/s3
  local remedy="to leave out the tests of object stores, add --without s3"
  [[ ! -x $prefix/bin/weed || ! -x $prefix/bin/garage ]] || return 0
  command -v micromamba >/dev/null ||
    die "micromamba, which installs SeaweedFS and Garage, is not on PATH; $remedy"
  say "Installing SeaweedFS and Garage from conda-forge in $prefix"
  micromamba create -y -q -p "$prefix" --override-channels -c conda-forge seaweedfs=4.18 garage=2.2 ||
    die "micromamba could not install SeaweedFS and Garage; $remedy"
}
