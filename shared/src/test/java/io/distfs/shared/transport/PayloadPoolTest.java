package io.distfs.shared.transport;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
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
  void otherSizesAreLeftToTheAllocator() {
    assertThat(POOL.take(512)).isNull();
    assertThat(POOL.take(1025)).isNull();
  }
}
