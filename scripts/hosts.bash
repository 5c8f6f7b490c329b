# shellcheck shell=bash
# A deployed cluster on one machine: three servers and their clients, each on a host of its own, so that
# all traffic is in TLS and no block is read locally. A host is a network namespace.
#
# The caller sets `programs` to a bin directory and defines `die`. It runs in a scratch directory, and in
# private mount, network and PID namespaces, whose end removes the hosts and stops their processes.

readonly HOST_NETWORK=192.0.2 # reserved for documentation
readonly SERVER_HOSTS=(1 2 3) CLIENT_HOSTS=(4 5)

on_host() { # N COMMAND...
  nsenter --net="$PWD/host$1" "${@:2}"
}

# Runs a command, and shows its output only if it fails.
quietly_on_host() { # N COMMAND...
  on_host "$@" </dev/null &>output || die "${2##*/} failed on host $1: $(<output)"
}

await_exit() { # PID...
  local process
  for process in "$@"; do
    timeout 300 tail --pid="$process" -s 0.2 -f /dev/null || die "process $process does not end"
  done
}

create_hosts() {
  local host
  # The programs must find neither this machine's systemd nor its mounts.
  mount -t tmpfs -o mode=755 tmpfs /run
  ip link add switch up type bridge
  for host in "${SERVER_HOSTS[@]}" "${CLIENT_HOSTS[@]}"; do
    touch "host$host"
    unshare --net="$PWD/host$host" ip link set lo up
    ip link add "port$host" master switch up type veth peer name eth0 netns "$PWD/host$host"
    on_host "$host" ip address add "$HOST_NETWORK.$host/24" dev eth0
    on_host "$host" ip link set eth0 up
  done
}

# Writes the server's process ID to serverN.pid.
start_server() { # N JAVA_OPTIONS
  DISTFS_JAVA_OPTS=$2 nsenter --net="$PWD/host$1" "$programs/distfs-server" --config "server$1.yaml" \
    </dev/null &>>"server$1.log" &
  echo $! >"server$1.pid"
}

# Server 1 becomes the leader.
create_cluster() { # CAPACITY JAVA_OPTIONS_OF_SERVER_1
  local host
  for host in "${SERVER_HOSTS[@]}"; do
    printf "data: '%s'\ncapacity: %s\n" "${PWD//\'/\'\'}/server$host" "$1" >"server$host.yaml"
  done
  quietly_on_host 1 "$programs/distfs-server" init --config server1.yaml --no-start
  start_server 1 "$2"
  quietly_on_host 1 "$programs/distfs" status --wait
  on_host 1 "$programs/distfs" token server >server.token 2>output || die "no token: $(<output)"
  on_host 1 "$programs/distfs" token mount --admin >mount.token 2>output || die "no token: $(<output)"
  for host in "${SERVER_HOSTS[@]:1}"; do
    quietly_on_host "$host" "$programs/distfs-server" join --token-file server.token \
      --config "server$host.yaml" --no-start
    start_server "$host" "${DISTFS_JAVA_OPTS-}"
  done
  quietly_on_host 1 "$programs/distfs" status --wait
}

# Writes the daemon's process ID to mountN.pid. The mount writes behind as on a real host, although it is
# in a PID namespace.
mount_on_host() { # N DIRECTORY OPTION...
  local -a token=()
  [[ -e key$1.p12 ]] || token=(--token-file mount.token)
  quietly_on_host "$1" "$programs/distfs-mount" "$2" --servers "$HOST_NETWORK.1" "${token[@]}" \
    --log-file "mount$1.log" --pid-file "mount$1.pid" -o "key=$PWD/key$1.p12,write-behind=true" "${@:3}"
}
