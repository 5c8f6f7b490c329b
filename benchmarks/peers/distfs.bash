# shellcheck shell=bash disable=SC2034
# Three DistFS servers on loopback, with default durability. Sourced by ../compare.

programs=(distfs-server distfs-mount)
servers=127.0.0.1:7401,127.0.0.1:7402,127.0.0.1:7403

start() {
  local id cluster=(--servers "$servers")
  for id in 1 2 3; do
    printf '%s\n' "data: $PWD/s$id" "listen: 127.0.0.1:740$id" 'capacity: 6GiB' 'log-level: error' >"s$id.yaml"
    distfs-server format --config "s$id.yaml" "${cluster[@]}" --id "$id"
    cluster=(--cluster s1/cluster.json)
    distfs-server --config "s$id.yaml" &
  done
  distfs status --wait --servers "$servers"
}

attach() { distfs-mount mnt --servers "$servers" --log-file mount.log; }
