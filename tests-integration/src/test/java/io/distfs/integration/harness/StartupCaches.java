package io.distfs.integration.harness;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Gives a build AOT caches before the first test needs it, since starting programs takes about half
 * of the tests' processor time. Class archives serve less well: a program writes one only when it
 * stops in order, and only for its own user. The run is much shorter than that of {@code ./train},
 * whose caches stay. It records no profiles, which only the optimizing compiler uses. Thread-safe.
 */
final class StartupCaches {
  private static final Set<String> PREPARED = new HashSet<>();

  private static final String SCRIPT =
      """
      bin=${0%/*} servers=(--servers 127.0.0.1:7400)
      exec 9<"$0"; flock 9
      source "$bin/lib/launch.bash"
      cache_of() { aot_cache_path "$1" "${bin%/*}/target/distfs" "$(find_java_home java)"; }
      [[ ! -e $(cache_of distfs) ]] || exit 0
      in_mode() { # MODE PROGRAM ARGUMENT...
        DISTFS_JAVA_OPTS="-XX:TieredStopAtLevel=1 -XX:AOTMode=$1 -XX:AOTConfiguration=$2.profile ${aot_options[*]} -XX:-AOTRecordTraining" \\
          exec "$bin/$2" "${@:3}" 9<&-
      }
      save() { # PROGRAM ARGUMENT...
        local cache; cache=$(cache_of "$1")
        [[ ! -e $cache ]] || return 0
        (in_mode "create -XX:AOTCache=cache" "$@")
        rm -f "${cache%/*}/$1".*
        install -D -m 644 cache "$cache.new"; mv "$cache.new" "$cache"
      }
      work=$(mktemp -d); trap 'kill $(jobs -p) 2>/dev/null || true; rm -rf --one-file-system "$work"' EXIT
      cd "$work"; mkdir mnt; ip link set lo up
      echo "data: $work/data" >server.yaml
      "$0" format --config server.yaml "${servers[@]}" --id 1
      in_mode record distfs-server --config server.yaml &
      server=$!
      in_mode record distfs-mount mnt -f --wait 2m -o write-behind=true "${servers[@]}" &
      mount=$!
      until mountpoint -q mnt; do kill -0 $server; kill -0 $mount; sleep 0.2; done
      cp -a "$bin" mnt; head -c 9M /dev/urandom >mnt/large; sync mnt/large
      dd if=mnt/large of=/dev/null bs=1M iflag=direct; mv mnt/large mnt/bin; ls -lR mnt; rm -r mnt/bin
      (in_mode record distfs get mnt --json "${servers[@]}")
      umount mnt; wait $mount
      kill $server; wait $server
      save distfs-server --config server.yaml
      save distfs-mount mnt -f
      save distfs get
      """;

  private StartupCaches() {}

  /** Returns when they exist for the build of this {@code distfs-server}. Needs root. */
  static synchronized void prepare(String launcher) {
    if (PREPARED.add(launcher)) {
      Shell.ok(
          List.of(
              "unshare", "--net", "--mount", "bash", "-euo", "pipefail", "-c", SCRIPT, launcher));
    }
  }
}
