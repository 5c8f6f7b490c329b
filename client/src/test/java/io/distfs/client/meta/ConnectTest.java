package io.distfs.client.meta;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.distfs.client.fake.FakeClock;
import io.distfs.client.fake.FakeCluster;
import io.distfs.client.fake.HoldsNothing;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.FeatureLevel;
import io.distfs.shared.message.Query;
import io.distfs.shared.message.ServerStatus;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A client that starts while servers are absent, or have no leader yet. */
class ConnectTest {
  private static final int SERVERS = 3;
  private static final Duration DEADLINE = Duration.ofSeconds(30);
  private static final Duration PATIENCE = Duration.ofSeconds(10);

  private final FakeCluster cluster = new FakeCluster(SERVERS);
  private final FakeClock clock = new FakeClock();
  private final AtomicInteger asked = new AtomicInteger();
  private final MetadataClient client =
      new MetadataClient(
          cluster,
          clock,
          new MetadataClient.Settings(cluster.addresses(), DEADLINE, "test"),
          new HoldsNothing());

  @BeforeEach
  void count() {
    cluster.faults =
        message -> {
          if (message.equals("cluster")) {
            asked.incrementAndGet();
          }
          return FakeCluster.Fault.NONE;
        };
  }

  @AfterEach
  void close() {
    client.close(Duration.ofSeconds(2));
  }

  /** Begins to connect; all limits count from now on. */
  private CompletableFuture<Void> connecting() {
    CompletableFuture<Void> connected =
        CompletableFuture.runAsync(client::connect, task -> Thread.ofVirtual().start(task));
    await().atMost(PATIENCE).until(() -> asked.get() > 0);
    return connected;
  }

  /** Lets time pass: the client sees it, and goes on asking. */
  private void goesOnAfter(Duration time, CompletableFuture<Void> connected) {
    clock.advance(time);
    // One round may have been over already; the next one has ended when another begins.
    int enough = asked.get() + 2 * SERVERS;
    await()
        .atMost(PATIENCE)
        .pollInterval(Duration.ofMillis(5))
        .until(() -> connected.isDone() || asked.get() >= enough);
    assertThat(connected).isNotDone();
  }

  private void failsAfter(Duration time, CompletableFuture<Void> connected, String words) {
    clock.advance(time);
    assertThat(connected)
        .failsWithin(PATIENCE)
        .withThrowableOfType(ExecutionException.class)
        .withCauseInstanceOf(FsException.class)
        .withMessageContaining("ETIMEDOUT: " + words)
        .withMessageContaining(cluster.addresses().toString());
  }

  @Test
  void silenceIsAnErrorAfterFiveSeconds() {
    for (int server = 1; server <= SERVERS; server++) {
      cluster.kill(server);
    }
    CompletableFuture<Void> connected = connecting();
    goesOnAfter(Duration.ofMillis(4_900), connected);
    failsAfter(Duration.ofMillis(100), connected, "none of");
  }

  @Test
  void clusterBelowThePreviousReleaseIsRefusedWithTheRemedy() {
    cluster.level = FeatureLevel.SCALE - 1;

    assertThatThrownBy(client::connect)
        .hasMessageContainingAll("EOPNOTSUPP", "feature level 15", "distfs upgrade --now");
    assertThat(client.sessionIfAlive()).isNull();
  }

  @Test
  void leaderThatHasYetToReplayItsLogIsAskedForTheLevelAgain() {
    cluster.level = FeatureLevel.SCALE - 1;
    cluster.faults =
        message -> {
          if (message instanceof Query) {
            cluster.level = FeatureLevel.SCALE;
          }
          return FakeCluster.Fault.NONE;
        };

    client.connect();

    assertThat(client.session().id()).isEqualTo(cluster.session());
  }

  @Test
  void leaderMayTakeLongToBeElected() {
    cluster.elect();
    CompletableFuture<Void> connected = connecting();
    goesOnAfter(Duration.ofSeconds(6), connected);
    goesOnAfter(Duration.ofSeconds(20), connected);
    cluster.lead(2);
    assertThat(connected).succeedsWithin(PATIENCE);
    assertThat(client.session().id()).isEqualTo(cluster.session());
  }

  @Test
  void oneServerThatAnswersIsWaitedForUntilTheDeadline() {
    cluster.elect();
    cluster.kill(1);
    cluster.kill(2);
    CompletableFuture<Void> connected = connecting();
    goesOnAfter(Duration.ofSeconds(29), connected);
    failsAfter(
        Duration.ofSeconds(1), connected, "servers responded, but no leader was found: none of");
  }

  @Test
  void serverThatComesWithinTheFiveSecondsIsWaitedForToo() {
    cluster.elect();
    for (int server = 1; server <= SERVERS; server++) {
      cluster.kill(server);
    }
    CompletableFuture<Void> connected = connecting();
    goesOnAfter(Duration.ofSeconds(4), connected);
    cluster.revive(3);
    goesOnAfter(Duration.ZERO, connected);
    goesOnAfter(Duration.ofSeconds(20), connected);
    cluster.lead(3);
    assertThat(connected).succeedsWithin(PATIENCE);
  }

  /** One of its servers is of another cluster now, and the rest are lost. */
  @Test
  void clusterThatIsOverIsAnErrorAtOnceAndSaysWhatToDo() {
    cluster.end();
    assertThat(CompletableFuture.runAsync(client::connect))
        .failsWithin(PATIENCE)
        .withThrowableOfType(ExecutionException.class)
        .withMessageContaining("is over: unmount, and mount again");
  }

  @Test
  void deadLeaderThatOthersStillNameIsWaitedOut() {
    cluster.kill(1);
    CompletableFuture<Void> connected = connecting();
    goesOnAfter(Duration.ofSeconds(29), connected);
    failsAfter(
        Duration.ofSeconds(1), connected, "servers responded, but no leader was found: none of");
  }

  @ParameterizedTest
  @CsvSource({"2 3 4 5, true", "5 6 7 8 9, false"})
  void onlyVotersCountTowardsAnElection(String running, boolean canElect) {
    List<ServerStatus> roles =
        IntStream.rangeClosed(1, 9)
            .mapToObj(id -> new ServerStatus(new ServerId(id), ServerStatus.State.UP, id <= 7))
            .toList();
    ClusterState.Local ofLeader =
        new ClusterState.Local(
            FeatureLevel.HIGHEST, null, "", null, List.of(), List.of(), List.of(), roles);
    FakeCluster nine =
        new FakeCluster(9) {
          @Override
          public CompletableFuture<ClusterState> cluster(HostPort to, Duration deadline) {
            return super.cluster(to, deadline)
                .thenApply(
                    state -> {
                      if (state.leader() == null
                          && !running.contains(state.answering().toString())) {
                        throw new FsException(Errno.ESTALE, "recovered");
                      }
                      return state.answering().equals(state.leader())
                          ? new ClusterState(
                              state.map(), state.answering(), state.leader(), List.of(), ofLeader)
                          : state;
                    });
          }
        };
    LeaderFinder finder = new LeaderFinder(nine, nine.addresses(), new Outage(clock, DEADLINE));
    finder.refresh();
    nine.elect();
    finder.lost(Objects.requireNonNull(finder.known()));
    finder.refresh();
    assertThat(finder.isHopeful()).isEqualTo(canElect);
  }

  @Test
  void recoveredServerIsIgnoredWhileAMajorityElects() {
    FakeCluster split =
        new FakeCluster(SERVERS) {
          @Override
          public CompletableFuture<ClusterState> cluster(HostPort to, Duration deadline) {
            return to.equals(addresses().getFirst())
                ? CompletableFuture.failedFuture(new FsException(Errno.ESTALE, "recovered"))
                : super.cluster(to, deadline);
          }
        };
    LeaderFinder finder = new LeaderFinder(split, split.addresses(), new Outage(clock, DEADLINE));
    split.elect();
    finder.refresh();
    assertThat(finder.isHopeful()).isTrue();
    split.kill(2);
    finder.refresh();
    assertThatThrownBy(finder::requireHope).hasMessageContaining("recovered");
  }
}
