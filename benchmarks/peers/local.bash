# shellcheck shell=bash disable=SC2034
# The filesystem that holds the scratch directory. Sourced by ../compare.

programs=(mount)

start() { mkdir data; }

attach() { mount --bind data mnt; }
