#!/usr/bin/env bash
# The filesystem that holds the scratch directory.
set -e
# shellcheck source=benchmarks/peers/lib.sh
. "$(dirname "$0")/lib.sh"

need mount

p_up() { mkdir data; }

p_mount() { mount --bind data "$1"; }

main "$@"
