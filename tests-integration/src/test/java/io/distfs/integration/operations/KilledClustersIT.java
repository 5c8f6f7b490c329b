package io.distfs.integration.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.MountProcesses;
import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.TestCluster;
import io.distfs.integration.harness.TestHosts;
import io.distfs.integration.harness.TestHosts.Host;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.message.FeatureLevel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Clusters that earlier versions left when all their servers were killed under load, with unequal
 * logs. {@code scripts/record-sample} describes the samples.
 */
@Tag("full")
class KilledClustersIT {
  /** Stored in the samples, which therefore run in a network namespace. */
  private static final String SERVERS = "127.0.0.1:7401,127.0.0.1:7402,127.0.0.1:7403";

  private static final Duration LIMIT = Duration.ofMinutes(2);

  private final Path directory;

  KilledClustersIT(@TempDir Path directory) {
    this.directory = directory;
  }

  @ParameterizedTest
  @CsvSource({"a313afd2, 0", "0a000d2a, 6", "8b5a74b5, 14", "ea7bda5f, 15", "40d6a3be, 16"})
  void sampleOpensWholeAndUpgrades(String commit, int level) {
    Path sample =
        Checkout.file("tests-integration/src/test/resources/samples/killed-" + commit + ".tar.xz");
    Shell.bash("tar -C '%s' -xf '%s'".formatted(directory, sample));
    try (TestHosts hosts = TestHosts.make(1);
        TestCluster cluster = clusterOn(hosts.host(0))) {
      Host host = hosts.host(0);
      cluster.startAll();
      awaitLevel(host, level);
      checkFiles(host);
      distfs(host, "verify");

      distfs(host, "upgrade", "--now");
      awaitLevel(host, FeatureLevel.HIGHEST);
      checkFiles(host);
      distfs(host, "status", "--wait");
      distfs(host, "verify");
    }
  }

  private TestCluster clusterOn(Host host) {
    return TestCluster.of(
        Stream.of("server1", "server2", "server3").map(directory::resolve).toList(),
        HostPort.parseAll(SERVERS),
        TestCluster.CAPACITY,
        host.command(List.of()));
  }

  /** Files that were in flight may have any state, but must be readable. */
  private void checkFiles(Host host) {
    String script =
        """
        cd "$0"; mkdir -p mnt
        "$1" "$0/mnt" --servers "$2" --log-file "$0/mount.log"
        trap 'cd ..; umount mnt' EXIT
        cd mnt
        sha256sum --check --strict --quiet ../acknowledged.sha256
        while read -r name; do [[ ! -e $name ]] || { echo "$name is back"; exit 1; }; done <../removed.txt
        find . -type f -exec cat {} + >/dev/null
        seq 50000 | dd of=written bs=1M conv=fsync status=none
        sha256sum written >>../acknowledged.sha256
        """;
    try {
      host.ok(
          "bash",
          "-euo",
          "pipefail",
          "-c",
          script,
          directory.toString(),
          Checkout.bin("distfs-mount"),
          SERVERS);
    } finally {
      MountProcesses.awaitEnd(directory);
    }
  }

  /** Also waits for a leader and all three servers. */
  private static void awaitLevel(Host host, int level) {
    await()
        .atMost(LIMIT)
        .untilAsserted(
            () ->
                assertThat(Shell.run(LIMIT, command(host, "status", "--json")).text())
                    .contains("\"serversAlive\" : 3")
                    .containsPattern("\"level\" : " + level + "\\b"));
  }

  private static void distfs(Host host, String... words) {
    Shell.ok(command(host, words));
  }

  private static List<String> command(Host host, String... words) {
    List<String> command = new ArrayList<>(List.of(Checkout.bin("distfs")));
    command.addAll(List.of(words));
    command.addAll(List.of("--servers", SERVERS));
    return host.command(command);
  }
}
