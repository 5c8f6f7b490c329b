package io.distfs.server.raft;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.transport.NotLeaderException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class SingleMemberTest {
  private static final ServerId ID = new ServerId(1);
  private static final Duration START_MAX = Duration.ofSeconds(5);

  @TempDir Path folder;

  private final ClusterMap map = TestMaps.of(1);

  private Member start() {
    return leading(Member.start(map, ID, folder));
  }

  private Member start(ToyState state) {
    return leading(Member.start(RaftSettings.of(ID, map, folder), state));
  }

  private static Member leading(Member member) {
    await().pollDelay(Duration.ZERO).atMost(START_MAX).until(member.engine()::isLeader);
    return member;
  }

  private static Throwable failure(CompletableFuture<?> future) throws Exception {
    try {
      var _ = future.get(10, SECONDS);
    } catch (ExecutionException e) {
      return Objects.requireNonNull(e.getCause());
    }
    throw new AssertionError("succeeded");
  }

  @Test
  void leadsAtOnceAndAppliesInOrder() throws Exception {
    try (Member member = start()) {
      assertThat(member.engine().leader()).isEqualTo(ID);
      assertThat(member.engine().term()).isPositive();
      assertThat(member.state().leading()).isEqualTo(1);
      CompletableFuture<Object> first = member.propose("a");
      CompletableFuture<Object> second = member.propose("b");
      assertThat(first.get(10, SECONDS)).isEqualTo(1);
      assertThat(second.get(10, SECONDS)).isEqualTo(2);
      member.engine().readBarrier().get(10, SECONDS);
      assertThat(member.state().words()).containsExactly("a", "b");
    }
  }

  /** Who hears of an entry proposes the next, on the thread that closing waits for. */
  @Test
  void whatIsAskedWhileTheEngineClosesIsRefused() throws Exception {
    try (Member member = start()) {
      Thread test = Thread.currentThread();
      Thread closer = Thread.ofPlatform().unstarted(member.engine()::close);
      boolean onStateThread = false;
      while (!onStateThread) { // not if the entry has landed before anybody listens
        onStateThread =
            member
                .propose("a")
                .thenApply(_ -> !Thread.currentThread().equals(test) && isRefused(member, closer))
                .get(30, SECONDS);
      }
      closer.join();
    }
  }

  private static boolean isRefused(Member member, Thread closer) {
    closer.start();
    await()
        .pollInSameThread()
        .during(Duration.ofSeconds(1))
        .until(() -> member.propose("b").isCompletedExceptionally());
    assertThat(member.engine().readBarrier()).as("a read").failsWithin(Duration.ofSeconds(10));
    return true;
  }

  @Test
  void greatestEntryIsTakenAndALongerOneRefused() throws Exception {
    try (Member member = start()) {
      ByteBuffer greatest = ByteBuffer.allocate(RaftEngine.ENTRY_BYTES_MAX);
      assertThat(member.engine().propose(greatest).get(10, SECONDS)).isEqualTo(1);
      ByteBuffer longer = ByteBuffer.allocate(RaftEngine.ENTRY_BYTES_MAX + 1);
      assertThat(failure(member.engine().propose(longer)))
          .isInstanceOfSatisfying(
              FsException.class, e -> assertThat(e.errno()).isEqualTo(Errno.E2BIG));
    }
  }

  @Test
  void restartReplaysToTheSameState() throws Exception {
    try (Member member = start()) {
      for (String word : List.of("a", "b", "c")) {
        member.propose(word).get(10, SECONDS);
      }
    }
    try (Member member = start()) {
      assertThat(member.state().words()).containsExactly("a", "b", "c");
      assertThat(member.propose("d").get(10, SECONDS)).isEqualTo(4);
    }
  }

  @Test
  void entriesTheStateAlreadyHasAreSkippedAtRestart() throws Exception {
    ToyState state = new ToyState();
    try (Member member = start(state)) {
      member.propose("a").get(10, SECONDS);
      member.propose("b").get(10, SECONDS);
    }
    try (Member member = start(state)) {
      member.propose("c").get(10, SECONDS);
      assertThat(state.words()).containsExactly("a", "b", "c");
      assertThat(state.applied()).isEqualTo(3);
    }
  }

  /** As with a log put back from an old copy: its next entries have numbers the state has seen. */
  @Test
  void newEntryWithANumberTheStateHasBehindItStopsTheNode() throws Exception {
    try (Member older = Member.start(RaftSettings.of(ID, map, folder), new ToyState())) {
      leading(older).propose("a").get(10, SECONDS);
    }
    ToyState ahead = new ToyState();
    ahead.apply(1000, ByteBuffer.allocate(0));
    try (Member member = start(ahead)) {
      assertThat(failure(member.propose("b"))).hasMessageContaining("EAGAIN");
      assertThat(member.failure().get(10, SECONDS)).hasMessageContaining("the state is at 1000");
      assertThat(ahead.applied()).isEqualTo(1);
    }
  }

  @Test
  void restartLoadsTheSnapshotAndReplaysTheRest() throws Exception {
    try (Member member = start()) {
      member.propose("a").get(10, SECONDS);
      member.propose("b").get(10, SECONDS);
      member.engine().snapshot().get(10, SECONDS);
      member.propose("c").get(10, SECONDS);
    }
    try (Member member = start()) {
      assertThat(member.state().words()).containsExactly("a", "b", "c");
      assertThat(member.state().loaded()).isEqualTo(1);
      assertThat(member.state().applied()).isEqualTo(1);
    }
  }

  /** The request comes from the apply thread, so JRaft has not yet counted the entry. */
  @Test
  void snapshotCoversAnEntryThatWasJustApplied() throws Exception {
    CountDownLatch goOn = new CountDownLatch(1);
    try (Member member = start(new ToyState(goOn))) {
      member.engine().readBarrier().get(10, SECONDS);
      member.engine().snapshot().get(10, SECONDS);
      CompletableFuture<Void> taken =
          member.propose("a").thenCompose(_ -> member.engine().snapshot());

      goOn.countDown();
      taken.get(10, SECONDS);

      assertThat(member.engine().snapshots().index()).isEqualTo(member.state().appliedIndex());
    }
  }

  @Test
  void snapshotOlderThanTheStateIsNotLoaded() throws Exception {
    ToyState state = new ToyState();
    try (Member member = start(state)) {
      member.propose("a").get(10, SECONDS);
      member.engine().snapshot().get(10, SECONDS);
      member.propose("b").get(10, SECONDS);
    }
    try (Member _ = start(state)) {
      assertThat(state.loaded()).isZero();
      assertThat(state.words()).containsExactly("a", "b");
    }
  }

  private RaftSettings snapshotEachTen() {
    return new RaftSettings(
        ID, map, folder, Duration.ofSeconds(1), 10, Long.MAX_VALUE, Duration.ofHours(1));
  }

  @Test
  void manyEntriesTriggerASnapshot() throws Exception {
    ToyState state = new ToyState();
    try (Member member = leading(Member.start(snapshotEachTen(), state))) {
      for (int i = 0; i < 25; i++) {
        member.propose("w" + i).get(10, SECONDS);
      }
      await().atMost(10, SECONDS).until(() -> state.saved() >= 1);
    }
  }

  @Test
  void restartsDoNotPutTheSnapshotOff() throws Exception {
    ToyState state = new ToyState();
    for (int start = 0; start < 3; start++) {
      assertThat(state.saved()).isZero();
      try (Member member = leading(Member.start(snapshotEachTen(), state))) {
        for (int i = 0; i < 4; i++) {
          member.propose("w" + i).get(10, SECONDS);
        }
        if (start == 2) {
          await().atMost(10, SECONDS).until(() -> state.saved() == 1);
        }
      }
    }
  }

  /** A pipe among the files stands for a slow disk: to open it takes until somebody writes. */
  @Test
  void entriesAreAppliedWhileASnapshotIsForced() throws Exception {
    CompletableFuture<Path> pipe = new CompletableFuture<>();
    ToyState state =
        new ToyState() {
          @Override
          public synchronized void saveSnapshot(Path folder) throws IOException {
            super.saveSnapshot(folder);
            Path slow = folder.resolve("slow");
            new ProcessBuilder("mkfifo", slow.toString()).start().onExit().join();
            pipe.complete(slow);
          }
        };
    try (Member member = start(state)) {
      member.propose("a").get(10, SECONDS);
      CompletableFuture<Void> snapshot = member.engine().snapshot();
      Path slow = pipe.get(10, SECONDS);
      Throwable failure;
      try {
        assertThat(member.propose("b").get(10, SECONDS)).isEqualTo(2);
        assertThat(snapshot).isNotDone();
        assertThat(failure(member.engine().snapshot())).hasMessageContaining("EBUSY");
      } finally {
        // Open until JRaft, too, which opens what it deletes, is done with it.
        try (FileChannel _ =
            FileChannel.open(slow, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
          failure = failure(snapshot);
        }
      }
      assertThat(failure).as("pipes cannot be forced").hasMessageContaining("snapshot into");
      assertThat(member.propose("c").get(10, SECONDS)).as("the member goes on").isEqualTo(3);
      assertThat(member.failure()).isNotDone();
    }
  }

  @Test
  void entryThatCannotBeAppliedStopsTheNode() throws Exception {
    try (Member member = start()) {
      member.propose("a").get(10, SECONDS);
      assertThat(failure(member.propose("poison"))).hasMessageContaining("EAGAIN");
      assertThat(member.failure().get(10, SECONDS)).hasMessageContaining("poison");
      assertThat(member.engine().isLeader()).isFalse();
      assertThat(failure(member.propose("b"))).isInstanceOf(NotLeaderException.class);
      assertThat(failure(member.engine().readBarrier())).isInstanceOf(NotLeaderException.class);
      assertThat(member.state().words()).containsExactly("a");
    }
  }

  @Test
  void closedEngineRefusesProposals() throws Exception {
    Member member = start();
    member.close();
    assertThat(failure(member.propose("a"))).isInstanceOf(NotLeaderException.class);
  }
}
