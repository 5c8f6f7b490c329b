# shellcheck shell=bash disable=SC2154
# The process beside a mount's daemon: see KillWatch.java, which sets daemon, abort, restarts, successor and log.
# Standard input brings this script and then the daemon's words, and ends when the daemon's last thread does.
# Descriptors 4 and 5 are the FUSE device and the mount state.

trap '' HUP INT PIPE QUIT TERM # here: bash cannot reset for a successor what it was started ignoring
[[ -z $log ]] || exec 2>/dev/null # without a log file, a successor logs where its predecessor did
# shellcheck disable=SC2034 # held, also by a successor that is starting: see LoopDevice.holdMountNamespace
exec {namespace}</proc/self/ns/mnt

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

# Ends this process once a successor serves, since that has a keeper of its own. A start may fail for a while, as when
# memory is short or a package is being replaced. Programs block meanwhile, so the pauses add up to only two minutes.
restart() {
  local pause line status limit has_ended=
  for pause in 0 0.2 1 2 4 8 15 15 15 15 15 15 15; do
    if [[ $pause != 0 ]]; then
      sleep "$pause"
      [[ $restarts == ALWAYS ]] || is_stuck || exit # the supervisor sees the daemon's exit
    fi
    exec 7< <(
      trap - INT PIPE QUIT TERM
      unset NOTIFY_SOCKET
      export LISTEN_PID=$BASHPID LISTEN_FDS=2 LISTEN_FDNAMES=device:state DISTFS_KEEPER=$restarts
      [[ ! -w $log ]] || exec 2>>"$log"
      exec "${successor[@]}" </dev/null 3>&4 4>&5 5>&- 6>&- 7>&-
    )
    status=0 limit=(-t 120)
    until ((status)); do
      IFS= read -r "${limit[@]}" line <&7 || status=$?
      [[ $line != distfs-mount-is-ready ]] || exit
      [[ $line != distfs-mount-has-ended ]] || has_ended=yes
      [[ $line != distfs-mount-is-flushing ]] || limit=()
    done
    if ((status > 128)); then # it may be waiting for a file on this very mount
      kill -KILL $!
      echo 1 >&6
      exit
    fi
    wait $!
    case $? in
      0 | 35 | 36) return ;; # unmounted or refused
      # Told to stop: the next successor finds the mount ended, and only saves its unsent changes.
      130 | 143) [[ $restarts == ALWAYS ]] && echo 1 >&6 || return ;;
    esac
    [[ -z $has_ended ]] || return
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
    # Its successor may have lost to a supervisor's, which then frees the daemon.
    for _ in {1..10}; do
      read -rt 1 || (($? > 128)) || exit
      is_stuck || exit
    done
  fi
  echo 1 >&6
  exit
}

main
