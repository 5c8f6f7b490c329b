package io.distfs.integration.operations;

import static io.distfs.integration.harness.Json.JSON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.JoinedCluster;
import io.distfs.integration.harness.JoinedCluster.Server;
import io.distfs.integration.harness.ReleasedBuild;
import io.distfs.integration.harness.ServerProcess;
import io.distfs.integration.harness.TestCluster;
import io.distfs.integration.harness.TestHosts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * Three servers in three racks grow to nine, lose four voters, and shrink to three, while two
 * mounts write.
 */
@Tag("full")
final class NineServersIT {
  private static final Duration LIMIT = Duration.ofMinutes(5);
  private static final int SERVERS = 9;

  /** The first seven servers leave rack a with four votes, so one has to move. */
  private static final String RACKS = "abcaaabcb";

  private final TestHosts hosts = TestHosts.make(SERVERS + 3);
  private final JoinedCluster cluster;
  private final NavigableMap<Integer, Server> running = new TreeMap<>();

  NineServersIT(@TempDir Path folder) {
    cluster = new JoinedCluster(folder, hosts);
  }

  @AfterEach
  void end() {
    try (hosts) {
      cluster.close();
    }
  }

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void everyFsyncedByteSurvives() throws IOException {
    running.put(1, cluster.begin(install(1)));
    growTo(3);
    SteadyWriter current = new SteadyWriter(cluster.mount(any(), SERVERS), "current");
    SteadyWriter old =
        new SteadyWriter(withReleasedBuild(() -> cluster.mount(any(), SERVERS + 1)), "old");
    try (current;
        old) {
      Runnable progress = () -> List.of(current, old).forEach(SteadyWriter::awaitProgress);
      progress.run();
      growTo(SERVERS);
      awaitSevenVotersOverThreeRacks();
      assertThat(cluster.status(any())).contains("9 alive of 9", "7 alive of 7");
      assertThat(withReleasedBuild(() -> cluster.status(any()))).contains("9 alive of 9");
      restartLearners();

      List<Server> dead = new ArrayList<>();
      for (int voters : List.of(7, 7, 7, 5)) {
        dead.add(killLeaderAndHeal(voters));
        progress.run();
      }
      for (Server server : dead) {
        server.process().start();
        running.put(server.number(), server);
      }
      awaitSevenVotersOverThreeRacks();

      remove(ids(role("learner")).getFirst());
      remove(leader());
      while (running.size() > 3) {
        remove(running.firstKey());
        progress.run();
      }
    }
    cluster.awaitWhole(any(), 3);
    cluster.distfs(any(), "verify");
    Path fresh = cluster.mount(any(), SERVERS + 2);
    current.verifyThrough(fresh);
    old.verifyThrough(fresh);
  }

  private Server install(int id) {
    Server server = cluster.install(id - 1);
    server
        .process()
        .configure(
            List.of(
                "heal-after: 15s",
                "domain: rack-" + RACKS.charAt(id - 1),
                TestCluster.ADMITS_RELEASED_MOUNTS));
    return server;
  }

  private void growTo(int servers) {
    for (int id = running.size() + 1; id <= servers; id++) {
      running.put(id, cluster.join(any(), install(id)));
    }
    awaitAllUp();
  }

  /** JRaft treats a server that starts as a learner differently from one that becomes one. */
  private void restartLearners() {
    for (int id : ids(role("learner"))) {
      ServerProcess learner = Objects.requireNonNull(running.get(id)).process();
      learner.stop();
      learner.start();
    }
    awaitAllUp();
  }

  private Server killLeaderAndHeal(int voters) {
    Server leader = Objects.requireNonNull(running.remove(leader()));
    leader.process().kill();
    soon(() -> assertThat(running).containsKey(leader()));
    cluster.distfs(any(), "heal", "--wait");
    soon(
        () ->
            assertThat(voters())
                .hasSize(voters)
                .filteredOn(running::containsKey)
                .hasSize(Math.min(voters, running.size())));
    return leader;
  }

  private void remove(int id) {
    Server server = Objects.requireNonNull(running.remove(id));
    cluster.distfs(any(), "servers", "drain", Integer.toString(id), "--wait");
    cluster.distfs(any(), "servers", "remove", Integer.toString(id));
    assertThat(server.process().awaitEnd()).isEqualTo(7);
    soon(
        () ->
            assertThat(voters()).hasSize(Math.min(7, running.size())).isSubsetOf(running.keySet()));
  }

  private void awaitSevenVotersOverThreeRacks() {
    awaitAllUp();
    soon(
        () ->
            assertThat(
                    voters().stream()
                        .collect(
                            Collectors.groupingBy(
                                id -> RACKS.charAt(id - 1), Collectors.counting()))
                        .values())
                .containsExactlyInAnyOrder(3L, 2L, 2L));
  }

  private void awaitAllUp() {
    soon(
        () ->
            assertThat(ids(server -> server.path("state").asString().equals("up")))
                .hasSameElementsAs(running.keySet()));
  }

  private <T> T withReleasedBuild(Supplier<T> command) {
    any().process().install(ReleasedBuild.V0_4_0::bin);
    try {
      return command.get();
    } finally {
      any().process().install(Checkout::bin);
    }
  }

  private Server any() {
    return running.firstEntry().getValue();
  }

  private int leader() {
    return await().atMost(LIMIT).until(() -> ids(role("leader")), ids -> !ids.isEmpty()).getFirst();
  }

  private List<Integer> voters() {
    return ids(server -> server.path("voter").asBoolean());
  }

  private static Predicate<JsonNode> role(String name) {
    return server -> server.path("role").asString().equals(name);
  }

  private List<Integer> ids(Predicate<JsonNode> condition) {
    return Stream.of(JSON.readValue(cluster.distfs(any(), "servers", "--json"), JsonNode[].class))
        .filter(condition)
        .map(server -> server.path("id").asInt())
        .toList();
  }

  private static void soon(Runnable assertion) {
    await()
        .atMost(LIMIT)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofSeconds(3))
        .untilAsserted(assertion::run);
  }
}
