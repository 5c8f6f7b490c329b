package io.distfs.client.vfs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.client.fake.FakeCluster;
import io.distfs.client.fake.HurriedClock;
import io.distfs.shared.message.BlockPiece;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** How much a writer may leave dirty. The clock stands still, so that no age limit interferes. */
class WriteThrottleTest {
  private static final byte[] MEBIBYTE = TestClient.random(1, 1 << 20);
  private static final Duration LONG = Duration.ofSeconds(30);

  private final FakeCluster cluster = new FakeCluster(1);
  private final HurriedClock clock = new HurriedClock();
  private final TestClient client = new TestClient(cluster, clock, 32 << 20, LONG.multipliedBy(2));
  private Vfs.OpenFile stream;

  @BeforeEach
  void lease() {
    cluster.spareBytes(1L << 40);
    clock.run(0);
    stream = client.create("stream");
    client.vfs.syncAll();
  }

  @AfterEach
  void close() {
    clock.run(1);
    client.close();
  }

  private void drop(Class<?> kind) {
    cluster.faults =
        message ->
            kind.isInstance(message) ? FakeCluster.Fault.LOSE_REQUEST : FakeCluster.Fault.NONE;
  }

  private void assertWriterBlocksAfter(int mebibytes) {
    AtomicInteger written = new AtomicInteger();
    Runnable write =
        () -> {
          while (written.get() <= mebibytes) {
            client.write(stream, (long) written.get() << 20, MEBIBYTE);
            written.incrementAndGet();
          }
        };
    Future<?> writer = CompletableFuture.runAsync(write, Thread::startVirtualThread);

    await().atMost(LONG).during(Duration.ofSeconds(1)).until(written::get, n -> n == mebibytes);

    drop(Void.class);
    clock.run(1);
    assertThat(writer).succeedsWithin(LONG);
    client.vfs.syncAll();
    assertThat(cluster.attributes(stream.inode()).size()).isEqualTo((mebibytes + 1L) << 20);
  }

  @Test
  void deadLinkAcceptsThreeBlocks() {
    cluster.link.connectedRemotely();
    drop(Object.class);

    assertWriterBlocksAfter(12);
  }

  /** A pause of this JVM during the probe looks like a dead link, so it needs a quiet machine. */
  @Test
  @Tag("full")
  void stalledUploadKeepsTheInitialWindowWhileTheLeaderResponds() {
    cluster.link.connectedRemotely();
    drop(BlockPiece.class);

    assertWriterBlocksAfter(1);
  }
}
