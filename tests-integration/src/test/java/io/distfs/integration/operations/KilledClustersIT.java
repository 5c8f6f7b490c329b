package io.distfs.integration.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.LoopDevice;
import io.distfs.integration.harness.MountProcesses;
import io.distfs.integration.harness.ReleasedBuild;
import io.distfs.integration.harness.ServerProcess;
import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.TestCluster;
import io.distfs.integration.harness.TestHosts;
import io.distfs.integration.harness.TestHosts.Host;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.message.FeatureLevel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Clusters that earlier versions left when all their servers were killed under load, with unequal
 * logs. {@code scripts/record-sample} describes the samples.
 */
@Tag("full")
class KilledClustersIT {
  /** Stored in the samples, which therefore run in a network namespace. */
  private static final String SERVERS = "127.0.0.1:7401,127.0.0.1:7402,127.0.0.1:7403";

  private static final Duration LIMIT = Duration.ofMinutes(2);

  private static final String RAISING = "raising the feature level";
  private static final String INDEX = "wait for the reference index";

  private final Path directory;
  private final TestHosts hosts = TestHosts.make(1);
  private final Host host = hosts.host(0);
  private final TestCluster cluster;

  KilledClustersIT(@TempDir Path directory) {
    this.directory = directory;
    cluster =
        TestCluster.of(
            Stream.of("server1", "server2", "server3").map(directory::resolve).toList(),
            HostPort.parseAll(SERVERS),
            TestCluster.CAPACITY,
            host.command(List.of()));
  }

  @AfterEach
  void stop() {
    try (hosts) {
      cluster.close();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"a313afd2", "0a000d2a", "8b5a74b5", "ea7bda5f", "40d6a3be"})
  void sampleOpensWholeAndUpgrades(String commit) {
    unpack(commit);
    cluster.startAll();
    awaitLevel(FeatureLevel.LOWEST_SERVED, 3);
    checkFiles();
    awaitIndex();
    distfs("verify");

    distfs("upgrade", "--now");
    awaitLevel(FeatureLevel.HIGHEST, 3);
    checkFiles();
    distfs("status", "--wait");
    distfs("verify");
  }

  @ParameterizedTest
  @CsvSource({"a313afd2, 0", "0a000d2a, 1", "8b5a74b5, 2", "ea7bda5f, 0", "40d6a3be, 1"})
  void majorityOpensASampleThoughItIsKilledDuringTheRaise(String commit, int missing) {
    unpack(commit);
    List<ServerProcess> majority = new ArrayList<>(cluster.servers());
    majority.remove(missing);
    majority.forEach(ServerProcess::start);
    if (!commit.equals("40d6a3be")) { // which needs no raise
      await()
          .atMost(LIMIT)
          .pollInterval(Duration.ofMillis(1))
          .until(() -> majority.stream().anyMatch(server -> server.logTail().contains(RAISING)));
      cluster.killAll();
      majority.forEach(ServerProcess::start);
    }
    awaitLevel(FeatureLevel.LOWEST_SERVED, 2);
    checkFiles();

    cluster.startAll();
    awaitLevel(FeatureLevel.LOWEST_SERVED, 3);
    distfs("status", "--wait");
    distfs("verify");
  }

  /** In its HELLO, 0.4.0 at a lower level is like any earlier release. */
  @Test
  void serverBesideAnOldMajorityRaisesNothingAndNamesIt() {
    unpack("ea7bda5f");
    ServerProcess current = cluster.servers().getFirst();
    List<ServerProcess> old = cluster.servers().subList(1, 3);
    old.forEach(server -> server.install(ReleasedBuild.V0_4_0::bin));
    cluster.startAll();

    await()
        .atMost(LIMIT)
        .untilAsserted(
            () -> assertThat(current.logTail()).contains("server 2, server 3", "upgrade --now"));
    awaitLevel(FeatureLevel.RESILIENCE, 2);
    assertThat(current.log()).content().doesNotContain(RAISING);

    for (ServerProcess server : old) {
      server.kill();
      server.install(Checkout::bin);
      server.start();
    }
    awaitLevel(FeatureLevel.LOWEST_SERVED, 3);
    checkFiles();
    distfs("verify");
  }

  @Test
  void waitingServerIsNotTakenForLostByARecovery() {
    unpack("ea7bda5f");
    ServerProcess waiting = cluster.servers().getLast();
    ServerProcess stopped = cluster.servers().getFirst();
    waiting.start();
    await().atMost(LIMIT).until(() -> waiting.logTail().contains("answers on"));

    List<String> recover =
        List.of(
            Checkout.bin("distfs-server"),
            "recover",
            "--as-new-cluster",
            "--config",
            stopped.config().toString());
    assertThat(Shell.run(LIMIT, host.command(recover)).text()).contains("the quorum is not lost");
  }

  @Test
  void indexWaitsOnlyWhileAMetadataDiskHasNoSpaceToSpare() throws IOException {
    try (LoopDevice device = LoopDevice.ext4(directory.resolve("disk"), 8192);
        cluster) {
      Path disk = device.mountPoint();
      for (ServerProcess server : cluster.servers()) {
        Files.createSymbolicLink(server.data(), Files.createTempDirectory(disk, "data"));
      }
      unpack("ea7bda5f");
      leaveFree(disk, 500);
      cluster.startAll();
      await().atMost(LIMIT).untilAsserted(() -> assertThat(status()).contains(INDEX + " (paused"));

      leaveFree(disk, 800);

      awaitIndex();
      Files.delete(disk.resolve("filler"));
      checkFiles();
      distfs("verify");
    }
  }

  private static void leaveFree(Path disk, int mebibytes) {
    Shell.bash(
        """
        cd '%s'; rm -f filler
        fallocate -l $(($(df --output=avail -m . | tail -1) - %d))M filler
        """
            .formatted(disk, mebibytes));
  }

  private void unpack(String commit) {
    Path sample =
        Checkout.file("tests-integration/src/test/resources/samples/killed-" + commit + ".tar.xz");
    Shell.bash("tar -C '%s' --keep-directory-symlink -xf '%s'".formatted(directory, sample));
  }

  private void awaitIndex() {
    await()
        .atMost(LIMIT)
        .untilAsserted(() -> assertThat(status()).contains("serversAlive").doesNotContain(INDEX));
  }

  /** Files that were in flight may have any state, but must be readable. */
  private void checkFiles() {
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

  /** Also waits for a leader that has heard from so many servers. */
  private void awaitLevel(int level, int servers) {
    await()
        .atMost(LIMIT)
        .untilAsserted(
            () ->
                assertThat(status())
                    .contains("\"serversAlive\" : " + servers)
                    .containsPattern("\"level\" : " + level + "\\b"));
  }

  private String status() {
    return Shell.run(LIMIT, command("status", "--json")).text();
  }

  private void distfs(String... words) {
    Shell.ok(command(words));
  }

  private List<String> command(String... words) {
    List<String> command = new ArrayList<>(List.of(Checkout.bin("distfs")));
    command.addAll(List.of(words));
    command.addAll(List.of("--servers", SERVERS));
    return host.command(command);
  }
}
