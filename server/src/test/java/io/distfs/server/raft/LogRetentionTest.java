package io.distfs.server.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.alipay.sofa.jraft.storage.LogStorage;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class LogRetentionTest {
  private static final long MIB = 1 << 20;
  private static final long GIB = 1 << 30;

  @Test
  void logIsAsLargeAsTheStateWhileThereIsSpace() {
    assertThat(LogRetention.bytesFor(GIB, 100 * GIB)).isEqualTo(GIB);
    assertThat(LogRetention.bytesFor(17 * GIB, 100 * GIB)).isEqualTo(LogRetention.BYTES_MAX);
    assertThat(LogRetention.bytesFor(GIB, 3 * GIB)).isEqualTo(256 * MIB);
    assertThat(LogRetention.bytesFor(GIB, GIB)).isZero();
  }

  @Test
  void followerNeedsASnapshotOnlyIfItMissedMoreThanTheState(@TempDir Path folder) throws Exception {
    try (Group group = new Group(folder)) {
      group.members().forEach(member -> member.state().padSnapshots(20 * MIB));
      group.purgeLogs();
      assertThat(group.members()).allMatch(member -> member.state().prepared() == 3);

      assertThat(snapshotsLoadedAfterAnAbsence(group)).as("only its own").isEqualTo(1);
      assertThat(group.members()).allMatch(member -> member.filePieces() == 0);

      group.members().forEach(member -> member.state().padSnapshots(MIB));
      assertThat(snapshotsLoadedAfterAnAbsence(group)).isEqualTo(2);
    }
  }

  /** The leader sends no heartbeats while it reads them. */
  @Test
  void missedEntriesAreSentInSmallBatches(@TempDir Path folder) throws Exception {
    try (Group group = new Group(folder)) {
      Member late = group.others(group.leader()).getFirst();
      group.stop(late);
      String word = "x".repeat(1000);
      for (int i = 0; i < 200; i++) {
        group.add(group.members(), word);
      }

      Member back = group.start(late.id());
      group.awaitSame(group.leader(), List.of(back));

      assertThat(group.members())
          .extracting(member -> member.client().largestPayloadBytes() / word.length())
          .anyMatch(entries -> entries > 1)
          .allMatch(entries -> entries < 100);
    }
  }

  @Test
  void theLogOutlastsASnapshotTransfer(@TempDir Path folder) throws Exception {
    try (Group group = new Group(folder)) {
      Member late = group.others(group.leader()).getFirst();
      group.stop(late);
      group.purgeLogs();
      CompletableFuture<Void> downloaded = new CompletableFuture<>();
      CompletableFuture<Void> purged = new CompletableFuture<>();
      ToyState state = new ToyState();
      state.onVerify(
          () -> {
            downloaded.complete(null);
            purged.join();
          });

      try (Member back = Member.start(group.settings(late.id()), state)) {
        try {
          downloaded.get(1, TimeUnit.MINUTES);
          group.purgeLogs();
        } finally {
          purged.complete(null);
        }
        group.awaitSame(group.leader(), List.of(back));
        assertThat(state.loaded()).isEqualTo(1);
      }
    }
  }

  @Test
  void theLeaderSurvivesAPurgeOfTheEntryThatItIsSending(@TempDir Path folder) throws Exception {
    try (Group group = new Group(folder)) {
      group.add(group.members(), "first");
      Member late = group.others(group.leader()).getFirst();
      group.stop(late);
      for (int i = 0; i < 40; i++) {
        group.add(group.members(), "missed" + i);
      }
      Member leader = group.leader();
      leader.engine().snapshot().join();
      group.add(group.members(), "last");
      AtomicBoolean hasPurged = purgeBeforeTheNextEntryIsRead(leader.engine());

      Member back = group.start(late.id());
      await().atMost(Group.ELECTION_MAX).until(() -> back.state().words().contains("last"));

      assertThat(hasPurged).isTrue();
      assertThat(leader.failure()).isNotDone();
    }
  }

  /** At that point JRaft has already checked that the entry is in the log. */
  private static AtomicBoolean purgeBeforeTheNextEntryIsRead(JRaftEngine engine) {
    Object manager =
        JRaftFields.get(JRaftFields.get(engine, "node", Object.class), "logManager", Object.class);
    LogStorage log = JRaftFields.get(manager, "logStorage", LogStorage.class);
    AtomicBoolean hasPurged = new AtomicBoolean();
    CountDownLatch truncated = new CountDownLatch(1);
    InvocationHandler handler =
        (_, method, arguments) -> {
          boolean isSending =
              StackWalker.getInstance()
                  .walk(
                      frames ->
                          frames.anyMatch(frame -> frame.getMethodName().equals("prepareEntry")));
          if (isSending && !hasPurged.getAndSet(true)) {
            engine.snapshotInBackground();
            boolean _ = truncated.await(1, TimeUnit.SECONDS); // a correct purge waits for this read
          }
          Object result = method.invoke(log, arguments);
          if (method.getName().equals("truncatePrefix")) {
            truncated.countDown();
          }
          return result;
        };
    JRaftFields.set(
        manager,
        "logStorage",
        Proxy.newProxyInstance(
            LogStorage.class.getClassLoader(), new Class<?>[] {LogStorage.class}, handler));
    return hasPurged;
  }

  private static int snapshotsLoadedAfterAnAbsence(Group group) throws Exception {
    Member late = group.others(group.leader()).getFirst();
    group.stop(late);
    group.purgeLogs();
    group.leader().engine().snapshot().join(); // with nothing new, JRaft purges by another path
    Member back = group.start(late.id());
    group.awaitSame(group.leader(), List.of(back));
    return back.state().loaded();
  }
}
