#!/usr/bin/env bash
# MooseFS 3 with one master, three chunk servers and goal 3.
set -e
# shellcheck source=benchmarks/peers/lib.sh
. "$(dirname "$0")/lib.sh"

need mfsmaster mfschunkserver mfsmount mfssetgoal mfscheckfile
net=192.0.2 # MooseFS rejects loopback addresses for chunk servers

daemon() { # PROGRAM DIRECTORY SETTING...
  printf '%s\n' WORKING_USER=root WORKING_GROUP=root "DATA_PATH=$PWD/$2" "${@:3}" >"$2.cfg"
  "$1" -c "$PWD/$2.cfg" start
}

p_up() {
  local id
  for id in 1 2 3 10; do ip address add "$net.$id/32" dev lo; done
  mkdir master
  printf 'MFSM NEW' >master/metadata.mfs
  echo '* / rw,alldirs,maproot=0' >exports
  daemon mfsmaster master "EXPORTS_FILENAME=$PWD/exports"
  for id in 1 2 3; do
    mkdir -p "s$id/chunks"
    echo "$PWD/s$id/chunks" >"s$id/disks"
    daemon mfschunkserver "s$id" "HDD_CONF_FILENAME=$PWD/s$id/disks" "MASTER_HOST=$net.10" \
      "BIND_HOST=$net.$id" "CSSERV_LISTEN_HOST=$net.$id"
  done
  p_mount "$MOUNT"
  mfssetgoal 3 mnt
  # Until all chunk servers have registered, new chunks get fewer replicas.
  until rm -f mnt/probe && echo probe >mnt/probe && [[ $(mfscheckfile mnt/probe) == *'3 copies'* ]]; do
    ((SECONDS < 120)) || die "MooseFS does not store three replicas"
    sleep 1
  done
  umount mnt
}

p_mount() { mfsmount "$1" -H "$net.10"; }

main "$@"
