package io.distfs.client.vfs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.client.fake.FakeCluster;
import io.distfs.client.fake.HurriedClock;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.InlineSegment;
import io.distfs.shared.message.BlockAbandon;
import io.distfs.shared.message.BlockPiece;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Query;
import java.time.Duration;
import java.util.Arrays;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A small fsync is one commit, and inline data moves into blocks in the background. */
class SmallSyncTest {
  private static final int PAGE = 4096;
  private static final Duration LONG = Duration.ofSeconds(30);

  private final FakeCluster cluster = new FakeCluster(1);
  private final HurriedClock clock = new HurriedClock();
  private final TestClient client = new TestClient(cluster, clock, 32 << 20, LONG);
  private final Vfs vfs = client.vfs;
  private final Queue<Object> requests = new ConcurrentLinkedQueue<>();
  private final Random random = new Random(1);
  private final byte[] model = new byte[16 << 20];
  private int size;
  private volatile CompletableFuture<Void> uploads = CompletableFuture.completedFuture(null);

  /** The clock stands still, so that no timer adds a request. */
  @BeforeEach
  void lease() {
    cluster.spareBytes(1L << 40);
    clock.run(0);
    cluster.faults =
        message -> {
          requests.add(message);
          if (message instanceof BlockPiece) {
            uploads.join();
          }
          return FakeCluster.Fault.NONE;
        };
  }

  @AfterEach
  void close() {
    uploads.complete(null);
    clock.run(1);
    client.close();
  }

  private void write(TestClient by, Vfs.OpenFile file, int offset, int length) {
    byte[] bytes = TestClient.random(random.nextLong(), length);
    System.arraycopy(bytes, 0, model, offset, length);
    size = Math.max(size, offset + length);
    by.write(file, offset, bytes);
  }

  private void syncWrite(Vfs.OpenFile file, int offset, int length) {
    write(client, file, offset, length);
    vfs.sync(file, true);
  }

  private void truncate(Vfs.OpenFile file, int end) {
    vfs.setAttributes(file.inode(), file, AttributeChange.ofSize(end), Credentials.ROOT);
    Arrays.fill(model, end, size, (byte) 0);
    size = end;
  }

  private long count(Class<?> kind) {
    return requests.stream().filter(kind::isInstance).count();
  }

  private void assertContent(Vfs.OpenFile file) {
    vfs.sync(file, false);
    assertThat(client.read(file, 0, size + 1)).isEqualTo(Arrays.copyOf(model, size));
    TestClient.assertReadElsewhere(cluster, "f", Arrays.copyOf(model, size));
    assertThat(vfs.unsavedFiles()).isEmpty();
  }

  /** A file of ten inline pages whose copy is being uploaded, until {@link #uploads} completes. */
  private Vfs.OpenFile relocating() {
    uploads = new CompletableFuture<>();
    Vfs.OpenFile file = client.create("f");
    for (int i = 0; i < 10; i++) {
      syncWrite(file, size, PAGE);
    }
    await().atMost(LONG).until(() -> count(BlockPiece.class) == 1);
    return file;
  }

  private void awaitInlineBytes(Vfs.OpenFile file, int bytes) {
    uploads.complete(null);
    await()
        .atMost(LONG)
        .until(() -> vfs.getAttributes(file.inode()).content().inlineBytes() == bytes);
  }

  @ParameterizedTest
  @ValueSource(ints = {100, 1024, PAGE})
  void eachAppendIsOneCommit(int bytes) {
    Vfs.OpenFile file = client.create("f");
    syncWrite(file, 0, bytes);
    requests.clear();
    int syncs = 200_000 / bytes;

    for (int i = 0; i < syncs; i++) {
      syncWrite(file, size, bytes);
    }

    assertThat(count(Command.class)).isBetween((long) syncs, syncs + 2L);
    assertThat(count(BlockPiece.class)).isBetween(3L, 5L);
    assertThat(cluster.applied()).noneMatch(Mutation.RelocateData.class::isInstance);
    assertContent(file);
  }

  /** More extents than one response lists, and a full inline budget behind them. */
  private Vfs.OpenFile reopenFragmented() {
    try (TestClient earlier = TestClient.library(cluster)) {
      Vfs.OpenFile file = earlier.create("f");
      for (int page = 0; page < 4000; page += 2) {
        write(earlier, file, page * PAGE, PAGE);
      }
      earlier.vfs.sync(file, false);
      write(
          earlier,
          file,
          size,
          InlineSegment.BYTES_MAX - cluster.attributes(file.inode()).content().inlineBytes());
      earlier.vfs.release(file);
    }
    requests.clear();
    return vfs.open(client.lookup("f").inode(), 2, Credentials.ROOT);
  }

  @Test
  void pageOfAReopenedFragmentedFileTakesAQuarterRequestMore() {
    Vfs.OpenFile file = reopenFragmented();

    for (int i = 0; i < 300; i++) {
      syncWrite(file, random.nextInt(4000) * PAGE, PAGE);
    }

    assertThat(count(Query.GetInlineData.class)).isOne();
    assertThat(count(Command.class) + count(BlockPiece.class) + count(Query.class))
        .isLessThanOrEqualTo(375);
    assertContent(file);
  }

  @Test
  void failedQueryForInlineDataFailsNoWrite() {
    Vfs.OpenFile file = reopenFragmented();
    cluster.faults =
        message -> {
          if (message instanceof Query.GetInlineData) {
            requests.add(message);
            throw new FsException(Errno.EIO, "injected");
          }
          return FakeCluster.Fault.NONE;
        };

    for (int i = 0; i < 20; i++) {
      syncWrite(file, i * PAGE, PAGE);
    }

    assertThat(count(Query.GetInlineData.class)).isPositive();
    assertContent(file);
  }

  @Test
  void changesDuringTheUploadNeitherWaitNorAreUndone() {
    Vfs.OpenFile file = relocating();
    syncWrite(file, 0, PAGE);
    syncWrite(file, PAGE + 10, 10);
    truncate(file, 9 * PAGE);
    vfs.sync(file, false);
    Attributes before = cluster.attributes(file.inode());

    awaitInlineBytes(file, 2 * PAGE);

    assertContent(file);
    Attributes after = cluster.attributes(file.inode());
    assertThat(after.content().inlineBytes()).isEqualTo(2 * PAGE);
    assertThat(after.times().mtime()).isEqualTo(before.times().mtime());
  }

  @Test
  void copyIsAbandonedWhenAnotherClientWrites() {
    Vfs.OpenFile file = relocating();
    try (TestClient other = new TestClient(cluster)) {
      Vfs.OpenFile same = other.vfs.open(file.inode(), 2, Credentials.ROOT);
      write(other, same, 0, PAGE);
      other.vfs.release(same);
    }

    uploads.complete(null);

    await().atMost(LONG).until(() -> count(BlockAbandon.class) == 1);
    assertContent(file);
  }

  @Test
  void relocationThatIsLostWithTheSessionIsNoLossOfData() {
    Vfs.OpenFile file = relocating();
    awaitInlineBytes(file, 0);

    cluster.forgetSessions();
    clock.run(1);

    assertContent(file);
  }

  @Test
  void randomWritesAndTruncationsMatchTheModel() {
    Vfs.OpenFile file = client.create("f");
    for (int i = 0; i < 1500; i++) {
      switch (random.nextInt(40)) {
        case 0 -> truncate(file, random.nextInt(size + 1));
        case 1 -> write(client, file, random.nextInt(200_000), random.nextInt(1, 100_000));
        default -> syncWrite(file, random.nextInt(200_000), random.nextInt(1, 6000));
      }
      assertThat(Arrays.mismatch(client.read(file, 0, size + 1), Arrays.copyOf(model, size)))
          .as("step " + i)
          .isEqualTo(-1);
    }
    assertContent(file);
  }
}
