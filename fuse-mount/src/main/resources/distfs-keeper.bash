# shellcheck shell=bash disable=SC2154
# The process beside a mount's daemon: see KillWatch.java, which sets daemon, abort, restarts, successor and log.
# Standard input brings this script and then the daemon's words, and ends when the daemon's last thread does.
# Descriptors 4 and 5 are the FUSE device and the mount state.

is_stuck() {
  local state
  read -r state <"/proc/$daemon/task/$daemon/stat" && [[ ${state##*) } == Z* ]]
}

# Succeeds once the daemon is gone; fails if it was killed and cannot end. It starts no process: a look each second
# costs some 0.2 ms.
await_death() {
  local word looks=0
  while ((looks < 2)); do # a dying process looks the same for a moment
    if read -rt 1 word; then
      [[ $word != dismiss ]] || exit
      restarts=NEVER
      exec 4>&- 5>&-
    elif (($? <= 128)); then
      return 0
    elif is_stuck; then
      looks=$((looks + 1))
    fi
  done
  return 1
}

# Ends this process once a successor serves, since that has a keeper of its own.
restart() {
  local line
  for _ in 1 2 3 4 5; do
    exec 7< <(
      trap - INT QUIT TERM
      unset NOTIFY_SOCKET
      export LISTEN_PID=$BASHPID LISTEN_FDS=2 LISTEN_FDNAMES=device:state DISTFS_KEEPER=1
      exec "${successor[@]}" </dev/null 2>&1 3>&4 4>&5 5>&- 6>&- 7>&-
    )
    while IFS= read -r line <&7; do
      [[ $line != distfs-mount-is-ready ]] || exit
      printf '%s\n' "$line" >>"$log"
    done
    wait $!
    (($? == 128 + 9)) || return # any other failure would repeat itself
  done
}

main() {
  [[ -z $abort ]] || exec 6>"$abort" # now: a later connection may get the same number
  if await_death; then
    [[ $restarts != ALWAYS ]] || restart
    exit
  fi
  if [[ $restarts != NEVER ]]; then
    restart
    read -rt 10 # another successor may have been faster
    (($? > 128)) || exit
  fi
  echo 1 >&6
  exit
}

main
