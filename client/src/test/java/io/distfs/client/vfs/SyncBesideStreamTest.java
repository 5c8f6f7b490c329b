package io.distfs.client.vfs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.client.fake.FakeCluster;
import io.distfs.client.fake.HurriedClock;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.BlockPiece;
import io.distfs.shared.message.Command;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a sync of a log waits for while the servers take no block of another file. */
class SyncBesideStreamTest {
  private static final byte[] MEBIBYTE = TestClient.random(1, 1 << 20);
  private static final byte[] RECORD = TestClient.random(2, 1024);
  private static final int BUFFER_MEBIBYTES = 40;
  private static final Duration LONG = Duration.ofSeconds(10);
  private static final Duration MOMENT = Duration.ofMillis(300);

  private final FakeCluster cluster = new FakeCluster(1);
  private final HurriedClock clock = new HurriedClock();
  private final TestClient client =
      new TestClient(cluster, clock, BUFFER_MEBIBYTES << 20, LONG.multipliedBy(6));
  private final Vfs vfs = client.vfs;
  private final List<CompletableFuture<Void>> calls = new ArrayList<>();
  private Vfs.OpenFile stream;
  private Vfs.OpenFile log;

  @BeforeEach
  void holdUploads() {
    cluster.spareBytes(1L << 40);
    clock.run(0);
    stream = client.create("stream");
    log = client.create("log");
    vfs.syncAll();
    InodeId held = stream.inode();
    cluster.faults =
        message ->
            message instanceof BlockPiece piece && piece.hint().inode().equals(held)
                ? FakeCluster.Fault.LOSE_REQUEST
                : FakeCluster.Fault.NONE;
  }

  @AfterEach
  void close() {
    releaseUploads();
    client.close();
  }

  private void releaseUploads() {
    cluster.faults = _ -> FakeCluster.Fault.NONE;
    clock.run(1);
    calls.forEach(call -> assertThat(call).succeedsWithin(LONG));
  }

  private CompletableFuture<Void> begin(Runnable call) {
    calls.add(CompletableFuture.runAsync(call, Thread::startVirtualThread));
    return calls.getLast();
  }

  /** More than the inline budget, so that the log needs blocks of its own. */
  private void assertLogProceeds() {
    long records = 100;
    Runnable append =
        () -> {
          for (long end = RECORD.length; end <= records * RECORD.length; end += RECORD.length) {
            client.write(log, end - RECORD.length, RECORD);
            vfs.sync(log, true);
            assertThat(cluster.attributes(log.inode()).size()).isEqualTo(end);
          }
        };
    assertThat(begin(append)).succeedsWithin(LONG);
    assertThat(cluster.attributes(stream.inode()).size()).isZero();
  }

  /** Returns when the stream's writer is blocked. */
  private void streamUntilBlocked(int writeBytes) {
    byte[] bytes = new byte[writeBytes];
    int writes = (BUFFER_MEBIBYTES << 20) / writeBytes + 1;
    AtomicInteger written = new AtomicInteger();
    var _ =
        begin(
            () -> {
              for (; written.get() < writes; written.incrementAndGet()) {
                client.write(stream, (long) written.get() * writeBytes, bytes);
              }
            });
    AtomicInteger seen = new AtomicInteger();
    await()
        .atMost(LONG)
        .during(MOMENT)
        .until(written::get, count -> count == seen.getAndSet(count) && count > 0);
  }

  @Test
  void fdatasyncPassesBufferedData() {
    client.write(stream, 0, MEBIBYTE);

    assertLogProceeds();
  }

  @Test
  void fdatasyncCoversPagesThatAreWrittenBackAfterAClose() {
    Vfs.OpenFile mapped = client.create("mapped");
    vfs.closeDescriptor(mapped, 0);
    vfs.writeBack(mapped, 0, ByteBuffer.wrap(MEBIBYTE));

    vfs.sync(log, true);

    assertThat(cluster.attributes(mapped.inode()).size()).isEqualTo(MEBIBYTE.length);
  }

  @Test
  void fdatasyncCoversTheSpaceThatAnotherFileHasReserved() {
    Vfs.OpenFile reserved = client.create("reserved");
    vfs.allocate(reserved, 0, 0, MEBIBYTE.length);

    vfs.sync(log, true);

    assertThat(cluster.attributes(reserved.inode()).size()).isEqualTo(MEBIBYTE.length);
  }

  @Test
  void fdatasyncPassesAFullUploadWindow() {
    cluster.link.connectedRemotely();
    streamUntilBlocked(1 << 20);

    assertLogProceeds();
  }

  @Test
  void fdatasyncPassesAFullWriteBufferAndAllUploadSlots() {
    streamUntilBlocked(1 << 15);

    assertLogProceeds();
  }

  @Test
  void fdatasyncPassesOverdueBlocks() {
    client.write(stream, 0, MEBIBYTE);
    clock.advance(Duration.ofMillis(2500));
    AtomicInteger names = new AtomicInteger();
    await()
        .atMost(LONG)
        .until(
            () -> begin(() -> client.create("other" + names.incrementAndGet())),
            SyncBesideStreamTest::isBlocked);

    assertLogProceeds();
  }

  private static boolean isBlocked(CompletableFuture<Void> call) {
    return call.handle((_, _) -> false)
        .completeOnTimeout(true, MOMENT.toMillis(), TimeUnit.MILLISECONDS)
        .join();
  }

  @Test
  void smallWritesShareOneAllowance() {
    List<Vfs.OpenFile> files = List.of(log, client.create("second"), client.create("third"));
    vfs.syncAll();
    cluster.link.connectedRemotely();
    streamUntilBlocked(1 << 20);
    cluster.faults =
        message ->
            message instanceof Command || message instanceof BlockPiece
                ? FakeCluster.Fault.LOSE_REQUEST
                : FakeCluster.Fault.NONE;

    client.write(files.get(0), 0, new byte[50_000]);
    client.write(files.get(1), 0, new byte[50_000]);

    assertThat(isBlocked(begin(() -> client.write(files.get(2), 0, new byte[50_000])))).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"fsync", "fsync of a directory", "fdatasync after a close"})
  void waitsForTheOtherFile(String call) {
    client.write(log, 0, RECORD);
    client.write(stream, 0, MEBIBYTE);
    Runnable sync =
        switch (call) {
          case "fsync" -> () -> vfs.sync(log, false);
          case "fsync of a directory" -> () -> vfs.syncDirectory(InodeId.ROOT);
          default ->
              () -> {
                vfs.flush(stream);
                vfs.sync(log, true);
              };
        };

    assertThat(isBlocked(begin(sync))).isTrue();

    releaseUploads();
    assertThat(cluster.attributes(stream.inode()).size()).isEqualTo(MEBIBYTE.length);
  }
}
