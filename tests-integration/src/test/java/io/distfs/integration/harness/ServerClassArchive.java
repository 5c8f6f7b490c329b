package io.distfs.integration.harness;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Has a build write its server's class archive before the first test needs it. A server writes it
 * when it first stops in order, but most tests kill theirs. So every start would load all classes
 * from the jars, and the first orderly stop would take seconds longer. Thread-safe.
 */
final class ServerClassArchive {
  private static final Set<String> PREPARED = new HashSet<>();

  private static final String SCRIPT =
      """
      launcher=$0 root=${0%/bin/*}
      exec 9<"$launcher"; flock 9
      source "$root/bin/lib/launch.bash"
      [[ ! -e $(class_archive distfs-server "$root/target/distfs" --config) ]] || exit 0
      work=$(mktemp -d); trap 'rm -rf "$work"' EXIT
      ip link set lo up
      echo "data: $work/data" >"$work/server.yaml"
      "$launcher" format --config "$work/server.yaml" --servers 127.0.0.1:7400 --id 1
      "$launcher" --config "$work/server.yaml" 9<&- &
      server=$!
      until "${launcher%-server}" status --servers 127.0.0.1:7400 9<&-; do kill -0 $server; sleep 1; done
      kill $server; wait $server
      """;

  private ServerClassArchive() {}

  /** Returns when the archive of this {@code distfs-server} exists. Needs root. */
  static synchronized void prepare(String launcher) {
    if (PREPARED.add(launcher)) {
      Shell.ok(List.of("unshare", "--net", "bash", "-euo", "pipefail", "-c", SCRIPT, launcher));
    }
  }
}
