package io.distfs.integration.takeover;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.TestCluster;
import io.distfs.integration.harness.TestMount;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/** A mount with a keeper, and scripts that act on it. */
record KeptMount(TestCluster cluster, TestMount mount, Path folder) implements AutoCloseable {
  static final String ANY_DEATHS = "-Ddistfs.deathWindowSeconds=0";

  static KeptMount of(TestCluster cluster, Path folder, String javaOptions) throws IOException {
    return of(cluster, folder, javaOptions, "write-behind=true");
  }

  static KeptMount of(TestCluster cluster, Path folder, String javaOptions, String options)
      throws IOException {
    Path config = Files.writeString(folder.resolve("mount.yaml"), "");
    return new KeptMount(
        cluster,
        TestMount.kept(
            cluster,
            folder,
            javaOptions,
            "--config",
            config.toString(),
            "-o",
            "local-reads=false," + options),
        folder);
  }

  void run(String script) {
    run(Duration.ofMinutes(5), script);
  }

  void run(Duration limit, String script) {
    String servers =
        cluster.servers().stream()
            .map(server -> Long.toString(server.pid()))
            .collect(Collectors.joining(" "));
    // A line with a bare '!' could not fail the script.
    String prelude =
        """
    set -x
    export PYTHONDONTWRITEBYTECODE=1
    PATH=%s:$PATH M=%s D=%s servers=%s tools=%s
    fails() { local out; if out=$("${@:2}" 2>&1); then return 1; fi; [[ $out == *"$1"* ]]; }
    refused() { local out status=0; out=$("${@:2}" 2>&1) || status=$?; [[ $status == 36 && $out == *"$1"* ]]; }
    await() { local -; set +x; local end=$((SECONDS + 90)); until "$@"; do ((SECONDS < end)); sleep 0.05; done; }
    replaced() { [[ -s $D/mount.pid && $(<$D/mount.pid) != "$1" ]]; }
    crash() { local pid=$(<$D/mount.pid); kill -KILL $pid; await replaced $pid; }
    server_pids='%s'
        signal_servers() { kill -$1 $server_pids; }
    has_stuck_thread() { grep -qs 'fuse-recall) D' /proc/$(<$D/mount.pid)/task/*/stat; }
        # A read keeps a page locked, which the daemon tries to invalidate when its leases expire.
        # Some kernels let SIGKILL end that wait. Then $2 restarts the daemon, as a supervisor would.
        kill_stuck_daemon() {
          local pid=$(<$D/mount.pid) reader
          python3 -c 'if 1:
            import os, sys
            file = os.open(sys.argv[1], os.O_RDONLY)
            os.system("kill -STOP " + sys.argv[2])
            assert os.pread(file, 5, 9 << 20) == bytes(5)' $1 "$server_pids" &
          reader=$!
          await has_stuck_thread
          kill -KILL $pid
          await is_replaced_or_gone $pid
          replaced $pid || ${2-await replaced $pid}
          signal_servers CONT
          wait $reader
          await fails '' has_threads $pid
        }
        is_replaced_or_gone() { replaced $1 || ! has_threads $1; }
        has_threads() { (($(ls /proc/$1/task | wc -l) > 1)); }
        trap 'signal_servers CONT' EXIT
    """
            .formatted(
                Checkout.file("bin"),
                mount.point(),
                folder,
                cluster.addresses(),
                Checkout.file("tests-integration/src/test/resources/tools"),
                servers);
    Shell.Output output =
        Shell.run(limit, List.of("bash", "-euo", "pipefail", "-c", prelude + script));
    String text = output.text();
    assertThat(output.status())
        .as(() -> text.substring(Math.max(0, text.length() - 3000)) + mount.logTail())
        .isZero();
    text.lines()
        .filter(line -> line.startsWith("right") || line.endsWith(" errors"))
        .forEach(System.out::println);
  }

  /** Replaces the daemon so often under the programs of {@code take_over.py}. */
  void replaceUnderLoad(String how, int count, TestMount other) throws IOException {
    run(
        Duration.ofMinutes(4 + count / 2),
        "python3 $tools/take_over.py %s %d distfs-mount $D/mount.pid $M %s; distfs verify --servers $servers; rm -r %s"
            .formatted(how, count, other.point(), other.path(how)));
    assertThat(mount.log()).filteredOn(line -> line.matches(".* session \\d+ opened")).hasSize(1);
  }

  @Override
  public void close() {
    mount.close();
  }
}
