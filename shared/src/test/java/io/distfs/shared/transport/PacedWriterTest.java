package io.distfs.shared.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PacedWriterTest {
  private final List<ChannelPromise> slices = new ArrayList<>();
  private final EmbeddedChannel channel = new EmbeddedChannel(new FullSocket(), new PacedWriter());
  private int passedBytes;

  private final class FullSocket extends ChannelOutboundHandlerAdapter {
    @Override
    public void write(ChannelHandlerContext context, Object slice, ChannelPromise promise) {
      passedBytes += ((ByteBuf) slice).readableBytes();
      ((ByteBuf) slice).release();
      slices.add(promise);
    }
  }

  @Test
  void nextSliceWaitsForTheSocketAndAFailureReleasesTheRest() {
    ByteBuf frame = Unpooled.wrappedBuffer(new byte[4 * PacedWriter.SLICE_BYTES]);
    ChannelFuture written = channel.writeAndFlush(frame);
    channel.flush();
    assertThat(passedBytes).isEqualTo(PacedWriter.SLICE_BYTES);

    slices.getLast().trySuccess();
    channel.runPendingTasks();
    assertThat(passedBytes).isEqualTo(2 * PacedWriter.SLICE_BYTES);

    slices.getLast().tryFailure(new IOException("reset"));
    assertThat(written.cause()).isNotNull();
    assertThat(frame.refCnt()).isZero();
    assertThat(channel.isOpen()).isFalse();
  }
}
