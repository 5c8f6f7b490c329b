package io.distfs.server.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.rules.apply.Clusters;
import io.distfs.rules.apply.Genesis;
import io.distfs.rules.check.Verifier;
import io.distfs.rules.query.StateHash;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.MetaStore;
import io.distfs.rules.row.NumberCodec;
import io.distfs.rules.row.Table;
import io.distfs.rules.row.UsageRow;
import io.distfs.server.store.RocksDbMetaStore;
import io.distfs.server.store.StoreSettings;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.StateSum;
import io.distfs.shared.message.VerifyReport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The pace of the daily check, on a clock that advances a millisecond whenever it is read. */
class StateCheckTest {
  private static final Duration TURN = Duration.ofMinutes(10);
  private static final int PAGES = 3;

  private final AtomicLong now = new AtomicLong();
  private final AtomicLong parked = new AtomicLong();
  private final StateCheck.Pace pace =
      new StateCheck.Pace(1, () -> now.addAndGet(1_000_000), this::park);
  private Runnable inPause = () -> {};
  private RocksDbMetaStore store;

  @BeforeEach
  void fill(@TempDir Path directory) {
    store = RocksDbMetaStore.open(directory, StoreSettings.DEFAULT);
    Genesis.format(store, Clusters.ofThree());
    store.write(
        IntStream.range(0, PAGES * PacedReader.PAGE_ROWS)
            .mapToObj(
                i ->
                    new MetaStore.Change(
                        Table.USAGE,
                        UsageRow.backlogKey(new InodeId(i + 1)),
                        NumberCodec.presence()))
            .toList());
  }

  @AfterEach
  void close() {
    store.close();
  }

  private void park(long nanos) {
    now.addAndGet(nanos);
    parked.addAndGet(nanos);
    inPause.run();
  }

  private void removeRoot() {
    store.write(List.of(new MetaStore.Change(Table.INODE, Keys.of(InodeId.ROOT), null)));
  }

  @Test
  void hashIsOfTheMarkAndKnownBeforeTheTurnToVerify() {
    StateSum marked = new StateSum(7, StateHash.of(store));
    StateCheck check = new StateCheck(7, store, pace);
    removeRoot();
    Set<Boolean> pausedWithSum = new HashSet<>();
    inPause = () -> pausedWithSum.add(marked.equals(check.sum()));

    VerifyReport report = check.run(TURN);

    assertThat(pausedWithSum).containsExactlyInAnyOrder(false, true);
    assertThat(Duration.ofNanos(parked.get())).isCloseTo(TURN, Duration.ofSeconds(2));
    assertThat(report.stateHash()).isEqualTo(marked.hash());
    assertThat(report.problems()).contains("there is no root directory");
  }

  @Test
  void awaitedCheckVerifiesTheMarkedStateWithoutPauseAndDoesNotYield() {
    VerifyReport marked = Verifier.verify(store);
    StateCheck check = new StateCheck(7, store, pace);
    removeRoot();
    check.hurry();
    check.supersede();
    assertThat(check.run(TURN)).isEqualTo(marked);
    assertThat(parked).hasValue(0);
  }

  @Test
  void commandGetsANewMarkAndThePacedCheckYields() {
    StateChecks checks = new StateChecks(store, pace);
    checks.setTurn(() -> TURN);
    CompletableFuture<CompletableFuture<VerifyReport>> asked = new CompletableFuture<>();
    AtomicLong shared = new AtomicLong(-1);
    inPause =
        () -> {
          inPause = () -> {};
          shared.set(checks.awaited());
          checks.begin(8);
          asked.complete(checks.at(8));
        };
    checks.begin(7);

    assertThat(asked.thenCompose(report -> report)).succeedsWithin(Duration.ofMinutes(1));
    assertThat(shared).hasValue(0);
    assertThat(checks.at(7)).isCompletedExceptionally();
    assertThat(checks.last()).isEqualTo(new StateSum(8, StateHash.of(store)));
    assertThat(checks.reads().rows()).isGreaterThan(PAGES * PacedReader.PAGE_ROWS);
  }

  @Test
  void storeClosesDuringTheWaitAndEndsTheCheck() {
    StateCheck check = new StateCheck(7, store, pace);
    inPause =
        () -> {
          if (check.sum() != null) {
            store.close(); // fails if a snapshot is open
          }
        };
    assertThatThrownBy(() -> check.run(TURN)).hasMessageContaining("the state store is closed");
    assertThat(Duration.ofNanos(parked.get())).isLessThan(Duration.ofSeconds(2));
  }

  @Test
  void markOfAnotherLeaderCountsForTheDay() {
    StateChecks checks = new StateChecks(store, pace);
    now.addAndGet(VerifyService.PERIOD.toNanos());
    assertThat(checks.sinceMark()).isGreaterThan(VerifyService.PERIOD);
    checks.begin(7);
    assertThat(checks.at(7)).succeedsWithin(Duration.ofMinutes(1));
    assertThat(checks.sinceMark()).isLessThan(TURN);
  }

  @Test
  void serversTakeTurns() {
    ClusterMap map = Clusters.ofThree();
    assertThat(map.servers())
        .map(server -> VerifyService.turn(map, server.id()).toHours())
        .containsExactly(0L, 4L, 8L);
  }
}
