package io.distfs.server.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.server.block.medium.ReadBatch;
import io.distfs.server.disk.TestDisks;
import io.distfs.shared.error.Errno;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.BlockRead;
import io.distfs.shared.message.VectorRead;
import io.distfs.shared.route.Call;
import io.distfs.shared.transport.BlockRpcs;
import io.distfs.shared.transport.Payload;
import io.distfs.shared.transport.Request;
import io.distfs.shared.transport.Responder;
import io.distfs.shared.transport.Rpc;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Block reads on a real disk, with the test's thread as the event loop of one connection. */
@Timeout(60)
final class BatchedReadsTest {
  private static final int UNIT = 4096;
  private static final BlockRead FIRST = new BlockRead(new BlockId(1), 0, UNIT);
  private static final BlockRead SECOND = new BlockRead(new BlockId(2), 0, UNIT);

  private final BlockingQueue<Runnable> loop = new LinkedBlockingQueue<>();

  /** The buffers of the payloads, copied, and the errnos of failures. */
  private final List<Object> responses = new CopyOnWriteArrayList<>();

  private volatile boolean hasMemory = true;
  private TestDisks disks;
  private ReadBatcher batcher;

  private final Responder client =
      new Responder() {
        @Override
        public void reply(ByteBuffer header, Payload payload) {
          try (payload) {
            for (ByteBuffer view : payload.views()) {
              responses.add(ByteBuffer.allocate(view.remaining()).put(view).flip());
            }
          }
        }

        @Override
        public void fail(Errno errno, String message) {
          responses.add(errno);
        }

        @Override
        public void redirect(@Nullable ServerId leader) {
          throw new AssertionError();
        }

        @Override
        public void afterArrivals(Runnable task) {
          loop.add(task);
        }

        @Override
        public void afterWhile(long nanos, Runnable task) {
          loop.add(task);
        }

        @Override
        public boolean reserve(int bytes, Runnable retry) {
          boolean granted = hasMemory;
          if (!granted) {
            loop.add(retry);
          }
          return granted;
        }
      };

  @BeforeEach
  void open(@TempDir Path directory) throws IOException {
    disks = new TestDisks(directory.resolve("data"));
    disks.write(1, 2);
    batcher = new ReadBatcher(disks.array, new ReadQueues(() -> 0));
    List.of(FIRST, SECOND).forEach(range -> disks.array.read(range.block(), 0, 1).close());
  }

  @AfterEach
  void close() {
    disks.close();
  }

  private <R> Call<R> call(Rpc<?, R> rpc) {
    Request request = new Request(rpc.kind(), ByteBuffer.allocate(0), Payload.empty(), null, null);
    return new Call<>(rpc, request, client);
  }

  private void read(BlockRead range) {
    batcher.add(range, call(BlockRpcs.BLOCK_READ));
  }

  private void runLoop(int tasks) throws InterruptedException {
    for (int i = 0; i < tasks; i++) {
      loop.take().run();
    }
  }

  private static ByteBuffer content(BlockRead range) {
    return TestDisks.content(range.block()).slice(0, UNIT);
  }

  @Test
  void readsThatArriveTogetherTakeTwoTasksOfTheLoopPerBatch() throws InterruptedException {
    int reads = 2 * ReadBatch.READS_MAX;
    IntStream.range(0, reads).forEach(_ -> read(FIRST));
    runLoop(4);
    assertThat(responses).isEqualTo(Collections.nCopies(reads, content(FIRST)));
  }

  @Test
  void damagedBlockFailsAlone() throws IOException, InterruptedException {
    disks.damage(FIRST.block());
    read(FIRST);
    read(SECOND);
    runLoop(2);
    assertThat(responses).containsExactly(Errno.EIO, content(SECOND));
  }

  @Test
  void hungDiskDoesNotStopTheLoop() throws InterruptedException {
    CompletableFuture<Boolean> gate = new CompletableFuture<>();
    disks.readBegins = _ -> gate.join();
    int batches = 40;
    IntStream.range(0, batches * ReadBatch.READS_MAX).forEach(_ -> read(FIRST));
    runLoop(batches);
    assertThat(responses).isEmpty();

    gate.complete(true);
    runLoop(batches);
    assertThat(responses).hasSize(batches * ReadBatch.READS_MAX);
  }

  @Test
  void readWhoseReservationHasExpiredWaitsForMemory() throws InterruptedException {
    hasMemory = false;
    read(FIRST);
    runLoop(1);
    Runnable retry = loop.take();
    assertThat(responses).isEmpty();

    hasMemory = true;
    retry.run();
    runLoop(1);
    await().until(() -> responses.equals(List.of(content(FIRST))));
  }

  @Test
  void vectorWhoseReservationHasExpiredIsLeftToItsRetry() {
    VectorResponse response = vector(FIRST, 1);
    hasMemory = false;
    assertThat(response.hasMemory(() -> {})).isFalse();
    response.finish(null);
    assertThat(loop).hasSize(1);
    assertThat(responses).isEmpty();
  }

  @Test
  void vectorIsReadWholeOrUntilItsTimeIsUp() {
    List<Integer> all = IntStream.range(0, VectorRead.RANGES_MAX).boxed().toList();
    VectorResponse whole = vector(FIRST, all.size());
    whole.read(all, () -> true);
    whole.finish(null);
    assertThat(responses).isEqualTo(Collections.nCopies(all.size(), content(FIRST)));

    responses.clear();
    VectorResponse late = vector(SECOND, all.size());
    late.read(all, () -> false);
    late.finish(null);
    assertThat(responses).containsExactly(content(SECOND));
  }

  private VectorResponse vector(BlockRead range, int count) {
    return new VectorResponse(
        disks.array, Collections.nCopies(count, range), call(BlockRpcs.BLOCK_READV));
  }
}
