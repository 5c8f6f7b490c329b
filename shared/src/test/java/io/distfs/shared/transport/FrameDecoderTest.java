package io.distfs.shared.transport;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a frame costs that does not come, or comes slowly; time is the channel's own. */
class FrameDecoderTest {
  private static final byte[] HEADER = new byte[FrameLayout.HEADER_BYTES_MAX];

  private final RejectedFrames rejected = new RejectedFrames();
  private final EmbeddedChannel channel = new EmbeddedChannel(new FrameDecoder(rejected));

  @BeforeEach
  void greet() {
    new Random(42).nextBytes(HEADER);
    channel.writeInbound(Unpooled.wrappedBuffer(fixed(new byte[0], 0)));
    assertThat(channel.<Frame>readInbound()).isNotNull();
  }

  @AfterEach
  void close() {
    channel.finishAndReleaseAll();
  }

  private static ByteBuffer fixed(byte[] header, int payloadBytes) {
    int crc = FrameHeader.crc(ByteBuffer.wrap(header));
    int kind = MessageKind.QUERY.number();
    return new FrameHeader(FrameType.REQUEST, kind, 7, header.length, payloadBytes, crc).encode();
  }

  @Test
  void announcedHeaderTakesNoMemoryBeforeItComes() {
    ByteBuffer announcement = fixed(HEADER, 0);
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    channel.writeInbound(Unpooled.wrappedBuffer(announcement));
    channel.writeInbound(Unpooled.wrappedBuffer(HEADER, 0, 1));
    assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(HEADER.length / 4);
  }

  @Test
  void longHeaderArrivesInPieces() {
    channel.writeInbound(Unpooled.wrappedBuffer(fixed(HEADER, 0)));
    int piece = 30_001;
    for (int at = 0; at < HEADER.length; at += piece) {
      int bytes = Math.min(piece, HEADER.length - at);
      channel.writeInbound(Unpooled.wrappedBuffer(HEADER, at, bytes));
    }
    Frame frame = channel.readInbound();
    assertThat(frame.header()).isEqualTo(ByteBuffer.wrap(HEADER));
  }

  private void passTime() {
    channel.advanceTimeBy(FrameLayout.FRAME_SECONDS_MAX, TimeUnit.SECONDS);
    channel.runScheduledPendingTasks();
  }

  @Test
  void frameThatStaysIncompleteEndsTheConnection() {
    channel.writeInbound(Unpooled.wrappedBuffer(fixed(new byte[0], 1 << 20)));
    channel.writeInbound(Unpooled.wrappedBuffer(new byte[1]));
    passTime();
    assertThat(channel.isOpen()).as("it may have begun just now").isTrue();
    passTime();
    assertThat(channel.isOpen()).isFalse();
    assertThat(rejected.count(RejectReason.TRUNCATED)).isEqualTo(1);
  }

  @Test
  void frameThisSideDoesNotReadOnHasTime() {
    channel.writeInbound(Unpooled.wrappedBuffer(fixed(new byte[0], 1 << 20)));
    channel.config().setAutoRead(false);
    passTime();
    passTime();
    channel.config().setAutoRead(true);
    passTime();
    assertThat(channel.isOpen()).isTrue();
  }

  @Test
  void frameThatKeepsGrowingHasTime() {
    channel.writeInbound(Unpooled.wrappedBuffer(fixed(new byte[0], 1 << 20)));
    for (int minute = 0; minute < 4; minute++) {
      channel.writeInbound(Unpooled.wrappedBuffer(new byte[FrameLayout.FRAME_GROWTH_BYTES_MIN]));
      passTime();
    }
    assertThat(channel.isOpen()).isTrue();
  }

  @Test
  void idleConnectionStays() {
    passTime();
    passTime();
    assertThat(channel.isOpen()).isTrue();
  }
}
