#!/usr/bin/env bash
# CephFS with one monitor, one metadata server, three BlueStore OSDs and three replicas, through ceph-fuse.
set -e
# shellcheck source=benchmarks/peers/lib.sh
. "$(dirname "$0")/lib.sh"

need ceph ceph-mon ceph-osd ceph-mds ceph-fuse
export CEPH_CONF=$PWD/ceph.conf
osds=(0 1 2)

uuid() { cat /proc/sys/kernel/random/uuid; }

p_up() {
  local id osd
  cat >"$CEPH_CONF" <<EOF
[global]
fsid = $(uuid)
mon host = 127.0.0.1
public addr = 127.0.0.1
run dir = $PWD
crash dir = $PWD
log file = $PWD/\$name.log
mon cluster log to file = false
osd crush chooseleaf type = 0
osd memory target = 1G
bluestore block size = 8G
$(printf 'auth %s required = none\n' cluster service client)
$(printf "%s data = $PWD/\$name\n" mon osd mds)
EOF
  ceph-mon --id a --mkfs
  ceph-mon --id a
  for id in "${osds[@]}"; do
    osd=$(uuid)
    mkdir "osd.$id"
    timeout 60 ceph osd new "$osd" "$id"
    ceph-osd --id "$id" --osd-uuid "$osd" --mkfs
    ceph-osd --id "$id"
  done
  ceph osd pool create metadata 16
  ceph osd pool create files 32
  ceph fs new bench metadata files
  ceph-mds --id a
  until [[ $(ceph mds stat) == *up:active* ]]; do
    ((SECONDS < 300)) || die "the metadata server did not become active"
    sleep 1
  done
}

p_mount() {
  ceph tell 'osd.*' cache drop >/dev/null # OSDs do not use the page cache
  ceph-fuse "$1"
}

main "$@"
