#!/usr/bin/env bash
# DistFS as it is deployed: three joined servers and two clients, on hosts of their own.
set -e
# shellcheck source=benchmarks/peers/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=scripts/hosts.bash
. "$(dirname "$0")/../../scripts/hosts.bash"

programs=${DISTFS_HOME:?set DISTFS_HOME to a built DistFS checkout}/bin

p_up() {
  create_hosts
  create_cluster 6GiB "${DISTFS_JAVA_OPTS-}"
}

p_mount() {
  local host=${CLIENT_HOSTS[0]}
  [[ $1 == "$MOUNT" ]] || host=${CLIENT_HOSTS[1]}
  mount_on_host "$host" "$1"
}

main "$@"
