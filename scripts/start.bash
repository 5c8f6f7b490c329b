# shellcheck shell=bash
# Starting an instance (instance.bash). Sourced by ./quickstart.

# Makes the mount point; removes a stale mount of our own.
prepare_mount_point() {
  refuse_mount_point
  if [[ -n $(mounted_on "$mount_point") ]]; then
    say "Removing a stale DistFS mount from $mount_point"
    unmount -l "$mount_point" || die "the stale mount on $mount_point cannot be removed"
    refuse_mount_point
  fi
  mkdir -p "$mount_point"
}

# Formats server process $1 on first use. It is made beside and then renamed, so that a folder
# server-N is always a whole one.
format_server() {
  local n=$1 count folder=$data/server-$1
  [[ ! -d $folder ]] || return 0
  # Made by its first start: a new server in its place would lack its copies, and the others' names.
  [[ ! -e $folder.yaml ]] ||
    die "$folder is missing, with what server $n holds: put it back, or start over with --stop --wipe"
  count=$(server_count)
  rm -rf "$folder.new"
  write_server_config "$n" "$folder.new" "$folder.new.yaml"
  local -a arguments=(format --config "$folder.new.yaml" --id "$n")
  if ((n == 1)); then
    ((count == 1)) || arguments+=(--servers "$(server_addresses)")
  else
    arguments+=(--cluster "$data/server-1/cluster.json")
  fi
  "$root/bin/distfs-server" "${arguments[@]}" >>"$data/log/server-$n.log" 2>&1 || {
    tail -n 20 "$data/log/server-$n.log" >&2
    die "formatting server $n failed"
  }
  mv "$folder.new" "$folder"
  rm "$folder.new.yaml"
}

# Servers side by side share one disk: each gets its part of what is free when the first is made, or
# df would promise it to all of them.
write_server_config() { # N DATA FILE
  printf 'data: %s\nlisten: %s:%s\n' "$2" "$HOST" $((port + $1)) >"$3"
  local share=$data/capacity count free
  count=$(server_count)
  ((count > 1)) || return 0
  if [[ ! -e $share && ! -e $data/server-1 ]]; then
    free=$(df --output=avail -B1M "$data" | tail -n 1)
    printf '%sMiB\n' $((free * 9 / 10 / count)) >"$share"
  fi
  [[ ! -e $share ]] || printf 'capacity: %s\n' "$(<"$share")" >>"$3"
}

# The file is written once, and is the user's from then on. Only its data line follows an instance that was
# moved or copied: a copy would otherwise run on the original's data.
prepare_server_config() { # N
  local folder=$data/server-$1 config=$data/server-$1.yaml text former
  if [[ -e $config ]]; then
    former=$(sed -n 's/^data: //p' "$config")
    [[ $former == /*/server-$1 && ! $former -ef $folder ]] || return 0
    [[ ! -e $former || -e ${former%/*}/quickstart.state ]] || return 0
    text=$(<"$config")
    cp -p "$config" "$config.new"
    printf '%s\n' "${text//"data: $former"/"data: $folder"}" >"$config.new"
  else
    write_server_config "$1" "$folder" "$config.new"
  fi
  sync "$config.new"
  mv "$config.new" "$config"
}

start_server() {
  local n=$1 config=$data/server-$1.yaml log=$data/log/server-$1.log
  live_pid "server-$n" >/dev/null && return 0
  prepare_server_config "$n"
  setsid "$root/bin/distfs-server" --config "$config" </dev/null >>"$log" 2>&1 9>&- &
  echo $! >"$data/run/server-$n.pid"
}

# Waits until server $1 takes connections; says why where it ends or takes too long.
await_server() {
  local n=$1 log=$data/log/server-$1.log deadline=$((SECONDS + READY_SECONDS_MAX)) pid
  read -r pid <"$data/run/server-$n.pid"
  until (: <"/dev/tcp/$HOST/$((port + n))") 2>/dev/null; do
    kill -0 "$pid" 2>/dev/null || {
      tail -n 20 "$log" >&2
      die "server $n ended while starting; its log is $log"
    }
    ((SECONDS < deadline)) || die "server $n does not respond after $READY_SECONDS_MAX s; its log is $log"
    sleep 0.05
  done
}

start_servers() {
  local n count
  count=$(server_count)
  for ((n = 1; n <= count; n++)); do format_server "$n"; done
  for ((n = 1; n <= count; n++)); do start_server "$n"; done
  for ((n = 1; n <= count; n++)); do await_server "$n"; done
}

start_mount() {
  local -a source=(--servers "$(server_addresses)" -o own-root)
  [[ $mode != embedded ]] || source=(--embedded "$data/embedded" --listen "$(server_addresses)")
  "$root/bin/distfs-mount" "$mount_point" "${source[@]}" \
    --pid-file "$data/run/mount.pid" --log-file "$data/log/mount.log" ||
    die "mounting failed; the log is $data/log/mount.log"
  local deadline=$((SECONDS + READY_SECONDS_MAX))
  until df_works "$mount_point" && is_distfs_mount "$mount_point"; do
    ((SECONDS < deadline)) ||
      die "df $mount_point does not respond after $READY_SECONDS_MAX s; the log is $data/log/mount.log"
    sleep 0.1
  done
}

# Refuses ports that others listen on, before anything is made that would go on with them.
refuse_taken_ports() {
  local n count
  count=$(server_count)
  for ((n = count > 0; n <= count; n++)); do
    live_pid "server-$n" >/dev/null && continue
    (: <"/dev/tcp/$HOST/$((port + n))") 2>/dev/null || continue
    if [[ -e $(state_file) ]]; then
      die "port $((port + n)) on $HOST is in use by another program: end it, for the data in $data goes with this port"
    fi
    die "port $((port + n)) on $HOST is in use by another program: choose others with --port"
  done
}

# What is asked for must be what the data folder holds and what runs already. The port is part of
# what was formatted; where none was asked for it is the one of the last start.
refuse_another_shape() {
  local wanted_mode=$mode wanted_port=$port wanted_mount_point=$mount_point
  if ! read_state; then
    [[ ! -e $data || -z $(ls -A "$data") ]] ||
      die "$data is not empty and not of quickstart: choose another directory with --data"
    mode=${mode:-embedded}
    port=${port:-$PORT_DEFAULT}
    mount_point=${mount_point:-$MOUNT_POINT_DEFAULT}
    return 0
  fi
  wanted_mount_point=${wanted_mount_point:-$mount_point}
  [[ $mode == "${wanted_mode:-$mode}" ]] ||
    die "$data holds data of mode $mode, not $wanted_mode: choose another directory with --data, or --stop --wipe"
  [[ ${wanted_port:-$port} == "$port" ]] ||
    die "$data was formatted for port $port, not $wanted_port: choose another directory with --data, or --stop --wipe"
  if live_pid mount >/dev/null && [[ $mount_point != "$wanted_mount_point" ]]; then
    die "$data is already mounted on $mount_point: ./quickstart --stop first"
  fi
  mount_point=$wanted_mount_point
}

start_instance() {
  refuse_another_shape
  if live_pid mount >/dev/null && is_distfs_mount "$mount_point" && df_works "$mount_point"; then
    start_servers # one of three may have died
    say "DistFS is already mounted on $mount_point."
    return 0
  fi
  ! live_pid mount >/dev/null || stop_instance # its mount is gone or stuck
  prepare_mount_point
  refuse_taken_ports
  write_state
  remember_instance
  chmod 700 "$data"
  mkdir -p "$data/run" "$data/log"
  start_servers
  start_mount
  say "DistFS is mounted on $mount_point."
}
