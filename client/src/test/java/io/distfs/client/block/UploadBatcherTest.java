package io.distfs.client.block;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.client.fake.FakeCluster;
import io.distfs.client.uplink.UploadDemand;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Checksums;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.BlockBatch;
import io.distfs.shared.message.BlockPiece;
import io.distfs.shared.transport.Payload;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When held blocks leave, and with which others. */
class UploadBatcherTest {
  private final List<BlockBatch> sent = new ArrayList<>();
  private final CompletableFuture<List<BlockPiece.Reply>> response = new CompletableFuture<>();
  private final List<Runnable> timers = new ArrayList<>();
  private final AtomicInteger unreleased = new AtomicInteger();
  private final UploadDemand demand = new UploadDemand();
  private final FakeCluster cluster =
      new FakeCluster(4) {
        @Override
        public CompletableFuture<List<BlockPiece.Reply>> sendBatch(
            HostPort to, BlockBatch batch, Payload data, Duration deadline) {
          data.close();
          sent.add(batch);
          return response;
        }

        @Override
        public CompletableFuture<BlockPiece.Reply> sendLastPiece(
            HostPort to, BlockPiece piece, Payload data, Duration deadline) {
          return sendBatch(to, new BlockBatch(List.of(piece)), data, deadline)
              .thenApply(List::getFirst);
        }
      };
  private final UploadBatcher batcher = new UploadBatcher(cluster, demand, timers::add);
  private long blocks;

  @ParameterizedTest
  @ValueSource(ints = {70_000, 256 << 10, BlockPiece.BYTES_MAX})
  void aBurstFillsItsBatches(int bytes) {
    for (int i = 0; i < 96; i++) {
      var _ = add(bytes, 1, 2);
    }
    timers.forEach(Runnable::run);

    assertThat(sent)
        .hasSizeLessThanOrEqualTo(96 * 15 / 100)
        .allMatch(batch -> batch.bytes() <= BlockBatch.BYTES_MAX)
        .flatMap(BlockBatch::blocks)
        .hasSize(96);
    assertThat(unreleased).hasValue(0);
  }

  @Test
  void onlyAGapAfterTheNewestBlockEndsABatch() {
    var _ = List.of(add(1, 1, 2), add(1, 1, 2));
    timers.getFirst().run();
    assertThat(sent).isEmpty();
    timers.getLast().run();
    assertThat(sent).hasSize(1);
  }

  @Test
  void nothingIsHeldForIdleServersWhileACallerWaits() {
    demand.onDemand(batcher::flush);
    var _ = add(1, 1, 2);
    CompletableFuture<Void> wait = demand.until(new CompletableFuture<>());
    assertThat(sent).hasSize(1);
    var _ = add(1, 3, 4);
    assertThat(sent).hasSize(2);
    wait.complete(null);
    var _ = add(1, 1, 2);
    assertThat(sent).hasSize(2);
  }

  @Test
  void whileACallerWaitsBlocksGatherBehindTheRequestInFlight() {
    var _ = demand.until(new CompletableFuture<>());
    var _ = List.of(add(1, 1, 2), add(1, 1, 2), add(1, 2, 1));
    assertThat(sent).hasSize(1);

    response.completeExceptionally(new FsException(Errno.EHOSTDOWN, "injected"));

    assertThat(sent).map(batch -> batch.blocks().size()).containsExactly(1, 2);
  }

  @Test
  void blocksShareAChainInAnyOrderAndBlameItsRealHead() {
    var replies = List.of(add(1, 1, 2), add(1, 3, 4), add(1, 2, 1));
    batcher.flush();
    response.completeExceptionally(new FsException(Errno.EHOSTDOWN, "injected"));

    assertThat(sent).map(batch -> batch.blocks().size()).containsExactly(2, 1);
    assertThat(replies)
        .map(reply -> reply.resultNow().failed().getFirst().server().value())
        .containsExactly(1, 3, 1);
  }

  private CompletableFuture<BlockPiece.Reply> add(int bytes, int head, int next) {
    unreleased.incrementAndGet();
    var piece =
        new BlockPiece(
            new BlockId(++blocks),
            bytes,
            0,
            Checksums.wrap(0),
            List.of(new ServerId(next)),
            new BlockPiece.Hint(InodeId.ROOT, 0, 0));
    return batcher.add(
        new UploadBatcher.Upload(
            new ServerId(head),
            cluster.addresses().get(head - 1),
            piece,
            Payload.of(unreleased::decrementAndGet, ByteBuffer.allocate(bytes)),
            Duration.ofSeconds(1)));
  }
}
