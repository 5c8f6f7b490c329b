#!/usr/bin/env bash
# DistFS as it is deployed: three joined servers and two clients, on hosts of their own.
set -e
# shellcheck source=benchmarks/peers/lib.sh
. "$(dirname "$0")/lib.sh"
# A checkout sets up its own cluster, since the commands for that differ between versions.
# shellcheck source=scripts/hosts.bash
. "${DISTFS_HOME:?set DISTFS_HOME to a built DistFS checkout}/scripts/hosts.bash"

programs=$DISTFS_HOME/bin
port=7400

# Moves a host's link from the switch to a relay, which has the addresses of the servers.
delay_host() { # N
  local host
  touch hostrelay
  unshare --net="$PWD/hostrelay" true
  ip link set "port$1" netns "$PWD/hostrelay"
  on_host relay ip link set "port$1" up
  for host in "${SERVER_HOSTS[@]}"; do
    on_host relay ip address add "$HOST_NETWORK.$host/24" dev "port$1"
  done
  on_host relay "$(dirname "$0")/delay-relay" "$DELAY_MS" "/proc/$$/ns/net" "$port"
}

p_up() {
  local options="${DISTFS_JAVA_OPTS-} ${SERVER_JAVA_OPTS-}"
  create_hosts
  ip address add "$HOST_NETWORK.10/24" dev switch # the host of mount-bench, and of the relay's far end
  DISTFS_JAVA_OPTS=$options create_cluster 6GiB "$options"
  if [[ ${DELAY_MS-} ]]; then
    delay_host "${CLIENT_HOSTS[0]}"
  else
    echo "--provider distfs://$HOST_NETWORK.1:$port --provider-setting key-file=key${CLIENT_HOSTS[1]}.p12" >bench-options
  fi
}

p_mount() {
  local host=${CLIENT_HOSTS[0]}
  [[ $1 == "$MOUNT" ]] || host=${CLIENT_HOSTS[1]}
  DISTFS_JAVA_OPTS="${DISTFS_JAVA_OPTS-} ${MOUNT_JAVA_OPTS-}" mount_on_host "$host" "$1"
}

main "$@"
