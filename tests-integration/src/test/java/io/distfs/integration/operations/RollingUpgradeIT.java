package io.distfs.integration.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.JoinedCluster;
import io.distfs.integration.harness.JoinedCluster.Server;
import io.distfs.integration.harness.ReleasedBuild;
import io.distfs.integration.harness.TestHosts;
import io.distfs.shared.message.FeatureLevel;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The procedures of docs/operations/upgrade.md, from each release, under writers. */
@Tag("full")
class RollingUpgradeIT {
  private static final Duration LIMIT = Duration.ofMinutes(2);

  private final TestHosts hosts = TestHosts.make(5);
  private final JoinedCluster cluster;
  private final List<Server> servers;

  RollingUpgradeIT(@TempDir Path directory) {
    cluster = new JoinedCluster(directory, hosts);
    servers = List.of(cluster.install(0), cluster.install(1), cluster.install(2));
  }

  @AfterEach
  void stop() {
    try (hosts) {
      cluster.close();
    }
  }

  @ParameterizedTest
  @EnumSource
  void clusterUpgradesAndRollsBackUntilTheLevelIsRaised(ReleasedBuild released) throws IOException {
    servers.forEach(server -> server.process().install(released::bin));
    Server first = cluster.begin(servers.getFirst());
    servers.subList(1, 3).forEach(server -> cluster.join(first, server));
    cluster.awaitWhole(first, 3);
    Path oldMount = cluster.mount(first, 3);
    first.process().install(Checkout::bin);
    Path newMount = cluster.mount(first, 4);

    try (SteadyWriter oldWriter = new SteadyWriter(oldMount, "old");
        SteadyWriter newWriter = new SteadyWriter(newMount, "new")) {
      List<SteadyWriter> writers = List.of(oldWriter, newWriter);
      roll(Checkout::bin, writers);
      awaitLevel(released.level());
      roll(released::bin, writers);
      roll(Checkout::bin, writers);
      cluster.distfs(first, "upgrade", "--now");
      awaitLevel(FeatureLevel.HIGHEST);
      for (String task : List.of("compact", "scrub", "rebalance", "heal")) {
        cluster.distfs(first, task, "--wait");
        writers.forEach(SteadyWriter::awaitProgress);
      }
      for (SteadyWriter writer : writers) {
        writer.close();
        writer.verifyThrough(oldMount);
        writer.verifyThrough(newMount);
      }
    }
    cluster.distfs(first, "verify");

    first.process().install(released::bin);
    cluster.awaitWhole(first, 3); // by the released command
    if (released.level() < FeatureLevel.HIGHEST) {
      assertCannotRollBack(first);
    }
  }

  private void assertCannotRollBack(Server first) {
    first.process().stop();
    first.process().start();
    assertThat(first.process().awaitEnd()).as("released server at the new level").isNotZero();
    first.process().install(Checkout::bin);
    first.process().start();
    cluster.awaitWhole(first, 3);
  }

  private void roll(UnaryOperator<String> version, List<SteadyWriter> writers) {
    for (Server server : servers) {
      server.process().stop();
      server.process().install(version);
      server.process().start();
      cluster.awaitWhole(server, 3);
      writers.forEach(SteadyWriter::awaitProgress);
    }
  }

  private void awaitLevel(int level) {
    await()
        .atMost(LIMIT)
        .untilAsserted(
            () ->
                assertThat(cluster.distfs(servers.getFirst(), "status", "--json"))
                    .containsPattern("\"level\" : " + level + "\\b"));
  }
}
