package io.distfs.shared.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.PendingWriteQueue;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Passes frames to TLS one slice at a time, as the socket takes them. Netty would encrypt all that
 * is flushed into new buffers, however slow the link. Confined to the event loop of its channel.
 */
final class PacedWriter extends ChannelOutboundHandlerAdapter {
  static final int SLICE_BYTES = 512 << 10;

  /** Counts towards the channel's writability. Bound to the event loop on which it was made. */
  private @Nullable PendingWriteQueue queue;

  private boolean isWriting;

  @Override
  public void write(ChannelHandlerContext context, Object frame, ChannelPromise promise) {
    if (queue == null) {
      queue = new PendingWriteQueue(context);
    }
    queue.add(frame, promise);
  }

  @Override
  public void flush(ChannelHandlerContext context) {
    if (!isWriting) {
      writeSlice(context);
    }
  }

  /** An error response just before the close must not stay behind. */
  @Override
  public void close(ChannelHandlerContext context, ChannelPromise promise) {
    writeSlice(context);
    var _ = context.close(promise);
  }

  private void writeSlice(ChannelHandlerContext context) {
    isWriting = true;
    ChannelFuture last = null;
    int free = SLICE_BYTES;
    while (free > 0 && queue != null && queue.current() instanceof ByteBuf frame) {
      int bytes = frame.readableBytes();
      last = bytes <= free ? queue.removeAndWrite() : context.write(frame.readRetainedSlice(free));
      free -= bytes;
    }
    if (last == null) {
      isWriting = false;
    } else {
      last.addListener(done -> written(context, done.cause()));
    }
    context.flush();
  }

  private void written(ChannelHandlerContext context, @Nullable Throwable failure) {
    if (failure != null) {
      var _ = context.close(); // the peer may have a part of a frame
      failQueued(failure);
    }
    if (queue == null || queue.isEmpty()) {
      queue = null;
      isWriting = false;
    } else {
      // Unlike a plain task, a scheduled one lets the loop read first: heartbeats may be waiting.
      var _ = context.executor().schedule(() -> writeSlice(context), 0, TimeUnit.NANOSECONDS);
    }
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    failQueued(new ClosedChannelException());
  }

  private void failQueued(Throwable cause) {
    if (queue != null) {
      queue.removeAndFailAll(cause);
    }
  }
}
