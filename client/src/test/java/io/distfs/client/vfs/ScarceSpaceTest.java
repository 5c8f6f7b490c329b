package io.distfs.client.vfs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.client.clock.ClientClock;
import io.distfs.client.fake.FakeCluster;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Mutation;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Writers that find little space on the servers, or little memory here. */
class ScarceSpaceTest {
  private static final int BLOCK = 4 << 20;

  private final FakeCluster cluster = new FakeCluster(3);
  private final Trouble trouble = new Trouble(cluster);
  private TestClient client = new TestClient(cluster, trouble.clock, 4 << 20);

  @AfterEach
  void close() {
    trouble.end();
    client.close();
  }

  /** Replaces the client, for a test of the library. */
  private void withoutLeases() {
    client.close();
    client = TestClient.library(cluster, trouble.clock, 4 << 20);
  }

  @Test
  void newDataIsRefusedBeforeItTakesSpaceOthersReserved() {
    cluster.spareBytes(300_000);
    Vfs.OpenFile file = client.create("f");
    client.write(file, 0, TestClient.random(1, 300_000));
    client.vfs.sync(file, false);
    client.write(file, 300_000, TestClient.random(1, 300_001));
    TestClient.assertErrno(Errno.ENOSPC, () -> client.vfs.sync(file, false));
    assertThat(cluster.blocks.count(1)).isEqualTo(1);
    cluster.spareBytes(10);
    TestClient.assertErrno(Errno.ENOSPC, () -> client.vfs.allocate(file, 0, 300_000, 11));
    TestClient.assertErrno(Errno.EINVAL, () -> client.vfs.allocate(file, 0, 0, 0));
    TestClient.assertErrno(Errno.EFBIG, () -> client.vfs.allocate(file, 0, 1, Long.MAX_VALUE));
    TestClient.assertErrno(Errno.EOPNOTSUPP, () -> client.vfs.allocate(file, 2, 0, 10));
    client.vfs.release(file);
  }

  @Test
  void dataGoesIntoSmallerBlocksWhereNoServerHasRoomInOnePiece() {
    cluster.blocks.longestRun = 70_000;
    Vfs.OpenFile file = client.create("f");
    byte[] bytes = TestClient.random(1, 500_001);
    client.write(file, 0, bytes);
    client.vfs.sync(file, false);
    // Halves of whole units: 250,880, 126,976, 65,536 bytes; seven of these and the rest.
    assertThat(cluster.blocks.count(1)).isEqualTo(8);
    client.vfs.release(file);
    TestClient.assertReadElsewhere(cluster, "f", bytes);
  }

  @Test
  void anAppendInSmallerBlocksIsOneCommand() {
    withoutLeases();
    cluster.blocks.longestRun = 4096;
    client.vfs.release(client.create("f"));
    Vfs.OpenFile file = client.append("f");
    byte[] bytes = TestClient.random(1, 400_000);
    client.write(file, 0, bytes);
    AtomicInteger appends = new AtomicInteger();
    cluster.faults =
        message -> {
          if (message instanceof Command command
              && command.mutation() instanceof Mutation.AppendData) {
            appends.incrementAndGet();
          }
          return FakeCluster.Fault.NONE;
        };
    client.vfs.sync(file, false);
    assertThat(appends).hasValue(1);
    client.vfs.release(file);
    TestClient.assertReadElsewhere(cluster, "f", bytes);
  }

  @Test
  void aServerFullForTheMomentIsWaitedFor() {
    cluster.blocks.longestRun = 0;
    Vfs.OpenFile file = client.create("f");
    byte[] bytes = TestClient.random(1, 300_000);
    client.write(file, 0, bytes);
    CompletableFuture<Void> sync = CompletableFuture.runAsync(() -> client.vfs.sync(file, false));
    await().until(() -> cluster.blocks.refused.get() > 10);
    cluster.blocks.longestRun = Integer.MAX_VALUE;
    sync.join();
    client.vfs.release(file);
    TestClient.assertReadElsewhere(cluster, "f", bytes);
  }

  @Test
  void whatIsBeingOverwrittenIsWaitedFor() {
    Vfs.OpenFile file = client.create("f");
    byte[] bytes = TestClient.random(1, 300_000);
    cluster.overwriting(true);
    client.write(file, 0, bytes);
    CompletableFuture<Void> sync = CompletableFuture.runAsync(() -> client.vfs.sync(file, false));
    int asked = cluster.queries.get();
    await().until(() -> cluster.queries.get() > asked + 2);
    cluster.overwriting(false);
    sync.join();
    client.vfs.release(file);
    TestClient.assertReadElsewhere(cluster, "f", bytes);
  }

  @Test
  void newDataAndReservationsWaitForWhatWasRemovedHere() {
    client.vfs.release(client.create("removed"));
    client.vfs.unlink(InodeId.ROOT, FileName.of("removed"), Credentials.ROOT);
    cluster.spareBytes(10);
    Vfs.OpenFile file = client.create("f");
    byte[] bytes = TestClient.random(1, 300_000);
    client.write(file, 0, bytes);
    CompletableFuture<Void> sync = CompletableFuture.runAsync(() -> client.vfs.sync(file, false));
    Vfs.OpenFile other = client.create("other");
    CompletableFuture<Void> allocate =
        CompletableFuture.runAsync(() -> client.vfs.allocate(other, 0, 0, 5000));
    int asked = cluster.queries.get();
    int sent = cluster.mutations.get();
    await().until(() -> cluster.queries.get() > asked + 2 && cluster.mutations.get() > sent + 2);
    assertThat(sync).isNotDone();
    assertThat(allocate).isNotDone();
    cluster.spareBytes(1 << 30);
    sync.join();
    allocate.join();
    client.vfs.release(other);
    client.vfs.release(file);
    TestClient.assertReadElsewhere(cluster, "f", bytes);
  }

  @Test
  void reservationWaitsUntilTheLeaderKnowsWhatIsFree() {
    Vfs.OpenFile file = client.create("f");
    cluster.spareBytes(-1);
    int sent = cluster.mutations.get();
    CompletableFuture<Void> allocate =
        CompletableFuture.runAsync(() -> client.vfs.allocate(file, 0, 0, 5000));
    await().until(() -> cluster.mutations.get() > sent + 2);
    assertThat(allocate).isNotDone();
    cluster.spareBytes(1 << 30);
    allocate.join();
    client.vfs.release(file);
  }

  @Test
  void aWriteSaysOnceThatEarlierOnesFoundNoSpace() {
    cluster.spareBytes(10);
    byte[] piece = TestClient.random(1, BLOCK);
    // With memory to spare, so that nothing leaves before the block is whole.
    try (TestClient roomy = new TestClient(cluster, ClientClock.system(), 32 << 20)) {
      Vfs.OpenFile file = roomy.create("f");
      roomy.write(file, 0, piece);
      await().until(() -> roomy.vfs.getAttributes(file.inode()).size() == 0);
      TestClient.assertErrno(Errno.ENOSPC, () -> roomy.write(file, BLOCK, piece));
      cluster.spareBytes(1L << 30);
      roomy.write(file, BLOCK, piece);
      TestClient.assertErrno(Errno.ENOSPC, () -> roomy.vfs.sync(file, false));
      roomy.write(file, 0, piece);
      roomy.vfs.sync(file, false);
      roomy.vfs.release(file);
    }
  }

  @Test
  void writersWaitForMemoryInsteadOfTakingMore() {
    byte[] piece = TestClient.random(1, 1 << 20);
    Duration patient = Duration.ofSeconds(30); // that they wait is what is tested, not how long
    try (TestClient writer = new TestClient(cluster, trouble.clock, 4 << 20, patient)) {
      Vfs.OpenFile file = writer.create("big");
      for (int i = 0; i < 24; i++) {
        writer.write(file, (long) i << 20, piece);
      }
      writer.vfs.sync(file, false);
      assertThat(cluster.attributes(file.inode()).size()).isEqualTo(24L << 20);
      writer.vfs.release(file);
    }
  }

  @Test
  void whatAWriteLeavesInAFileThatWasClosedMeanwhileIsFlushed() {
    withoutLeases();
    Vfs.OpenFile full = client.create("full");
    Vfs.OpenFile file = client.create("f");
    byte[] bytes = TestClient.random(1, 100_000);
    trouble.loseCommands();
    trouble.clock.run(1); // nothing is given up
    client.write(full, 0, TestClient.random(2, 2 << 20));
    client.write(full, 4 << 20, TestClient.random(3, 22 << 16));
    // Two chunks are left beside those reserved for small writes, and this write takes three.
    CompletableFuture<Void> write = CompletableFuture.runAsync(() -> client.write(file, 0, bytes));
    await().during(Duration.ofMillis(200)).until(() -> !write.isDone());
    client.vfs.release(file); // as the kernel does when it has killed the writer
    trouble.end();
    write.join();
    await().until(() -> cluster.attributes(file.inode()).size() == bytes.length);
    client.vfs.release(full);
  }
}
