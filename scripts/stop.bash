# shellcheck shell=bash
# Stopping an instance (instance.bash). Sourced by ./quickstart.

stop_mount() {
  local pid=
  pid=$(live_pid mount) || true
  if [[ -z $pid && -e $data/run/mount.pid ]] && is_distfs_mount "$mount_point" && ! is_dead_mount "$mount_point"; then
    for _ in {1..30}; do # a successor serves a moment before it writes the pid file
      pid=$(live_pid mount) && break
      sleep 0.1
    done
  fi
  if is_distfs_mount "$mount_point"; then
    if [[ -z $pid ]]; then
      # One that answers is somebody else's by now.
      ! is_dead_mount "$mount_point" || unmount -l "$mount_point" ||
        die "the stale mount on $mount_point cannot be removed"
    elif ! unmount "$mount_point"; then
      ! is_distfs_mount "$mount_point" ||
        die "$mount_point is in use and stays mounted (see what uses it: fuser -vm $mount_point)"
      say "What was not saved is listed in $data/log/mount.log" >&2
    fi
  elif [[ -n $pid ]]; then
    kill -TERM "$pid"
  fi
  if [[ -n $pid ]]; then
    await_end "$pid" || die "the mount process $pid has not ended after $STOP_SECONDS_MAX s; its log is $data/log/mount.log"
  fi
  rm -f "$data/run/mount.pid"
}

stop_servers() {
  local n count pid
  local -a running=()
  count=$(server_count)
  for ((n = 1; n <= count; n++)); do
    pid=$(live_pid "server-$n") || continue
    kill -TERM "$pid"
    running+=("$pid")
  done
  for pid in ${running[@]+"${running[@]}"}; do
    await_end "$pid" || die "the server process $pid has not ended after $STOP_SECONDS_MAX s; logs are in $data/log"
  done
  rm -f "$data"/run/server-*.pid
}

stop_instance() {
  stop_mount
  stop_servers
}

# Removes what is ours in the data folder, and the folder if nothing else is in it.
wipe_instance() {
  [[ -f $(state_file) ]] || die "$data was not made by quickstart; not removed"
  rm -rf "$data"/{embedded,run,log} "$data"/server-[0-9]*
  rm -f "$(state_file)" "$data/capacity"
  if rmdir "$data" 2>/dev/null; then
    say "DistFS is stopped; $data is removed."
  else
    say "DistFS is stopped; $data stays, because other files are in it."
  fi
}
