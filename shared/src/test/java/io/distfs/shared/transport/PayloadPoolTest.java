package io.distfs.shared.transport;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.Unpooled;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class PayloadPoolTest {
  /** Static, as in production: the leak detector would report the buffers of a collected pool. */
  private static final PayloadPool POOL = new PayloadPool(PooledByteBufAllocator.DEFAULT, 1024, 1);

  @Test
  void bufferIsReusedOnlyAfterItsLastOwner() {
    ByteBuf received = requireNonNull(POOL.take(1000)).writeByte(7);
    ByteBuf forwarded = received.retainedDuplicate();
    received.release();
    assertThat(POOL.take(1000)).isNull();
    assertThat(POOL.idleBytes()).isZero();

    forwarded.release();
    assertThat(POOL.idleBytes()).isEqualTo(1024);
    ByteBuf next = requireNonNull(POOL.take(600));
    assertThat(next.readableBytes()).isZero();
    assertThat(next.writableBytes()).isEqualTo(600);
    next.release();
  }

  @Test
  void slowAllocationBlocksNoOtherThread() throws Exception {
    CompletableFuture<Void> entered = new CompletableFuture<>();
    CompletableFuture<Void> resumed = new CompletableFuture<>();
    var slow =
        new PooledByteBufAllocator() {
          @Override
          public ByteBuf directBuffer(int bytes, int bytesMax) {
            if (entered.complete(null)) {
              resumed.join();
            }
            return Unpooled.wrappedBuffer(new byte[bytes]);
          }
        };
    PayloadPool pool = new PayloadPool(slow, 1024, 2);
    try (ExecutorService threads = Executors.newFixedThreadPool(2)) {
      Future<Boolean> first = threads.submit(() -> pool.take(1000) != null);
      try {
        entered.get(10, TimeUnit.SECONDS);
        assertThat(threads.submit(() -> pool.take(1000) != null).get(10, TimeUnit.SECONDS))
            .isTrue();
      } finally {
        resumed.complete(null);
      }
      assertThat(first.get()).isTrue();
    }
  }

  @Test
  void otherSizesAreLeftToTheAllocator() {
    assertThat(POOL.take(512)).isNull();
    assertThat(POOL.take(1025)).isNull();
  }
}
