package io.distfs.shared.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes frames out of received bytes. Confined to the event loop of its channel.
 *
 * <p>Nothing is allocated before the fixed part with its lengths has been checked, and for a
 * message header only as its bytes arrive: anybody can announce one. A payload that arrived in one
 * piece is a slice of the receive buffer; one that spans several is gathered in one buffer of
 * exactly its size, so that handlers see one contiguous view, and a long rest of it is read from
 * the socket right there, unless it goes through TLS. The first bad byte closes the connection:
 * after it nothing tells where the next frame begins.
 */
final class FrameDecoder extends ChannelInboundHandlerAdapter {
  private static final Logger LOG = LoggerFactory.getLogger(FrameDecoder.class);

  /** A shorter rest is read with what follows it, and copied: less than a system call costs. */
  private static final int IN_PLACE_BYTES_MIN = 16 << 10;

  /** Room for a header of which less has arrived. */
  private static final int HEADER_BYTES_FIRST = 4 << 10;

  private static final int HEADER_GROWTH = 4;
  private static final byte[] NOTHING = {};
  private static final long NONE = -1;

  private final RejectedFrames rejected;
  private final @Nullable Gate gate;
  private final ByteBuffer fixed =
      ByteBuffer.allocate(FrameLayout.FIXED_BYTES).order(ByteOrder.LITTLE_ENDIAN);
  private @Nullable FrameHeader frame;
  private byte[] header = NOTHING;
  private int headerFilled;
  private @Nullable ByteBuf payload;
  private Admission admission = _ -> true;

  /** What has arrived behind the fixed part of a postponed frame; null without such a frame. */
  private @Nullable ByteBuf postponed;

  private boolean refused;
  private long delivered;
  private @Nullable Future<?> watch;

  /** Frames delivered before the one that was incomplete at the last look, or {@link #NONE}. */
  private long incomplete = NONE;

  private int bytesAtLastCheck;
  private final ReceiveProgress progress = new ReceiveProgress();

  /** Judges a frame by its fixed part, before anything is allocated for the rest. */
  @FunctionalInterface
  interface Gate {
    void admit(ChannelHandlerContext context, FrameHeader head) throws FrameRejectedException;

    /** Whether it has yet to answer a frame that it rejected, and closes the connection then. */
    default boolean closesLater() {
      return false;
    }
  }

  /** Lets a server postpone a frame of which only the fixed part has been read. */
  @FunctionalInterface
  interface Admission {
    /** If false, it stops reading from the socket, and calls {@link FrameDecoder#resume} later. */
    boolean begin(FrameHeader head);
  }

  /** For a connection within this machine. */
  FrameDecoder(RejectedFrames rejected) {
    this.rejected = rejected;
    this.gate = null;
  }

  /** For what comes out of TLS, and is not read from the socket as it is. */
  FrameDecoder(RejectedFrames rejected, Gate gate) {
    this.rejected = rejected;
    this.gate = gate;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    ChannelConfig config = context.channel().config();
    config.setRecvByteBufAllocator(
        new InPlaceReceive(config.getRecvByteBufAllocator(), this::bufferForLongRest));
  }

  void admitBy(Admission chosen) {
    admission = chosen;
  }

  boolean isPostponed() {
    return postponed != null;
  }

  /** Continues with the postponed frame, unless the connection has ended. */
  void resume(ChannelPipeline pipeline) {
    ByteBuf arrived = postponed;
    if (arrived == null) {
      return;
    }
    postponed = null;
    incomplete = NONE;
    ChannelHandlerContext context = pipeline.context(this);
    try {
      channelRead(context, arrived);
    } catch (RuntimeException | Error e) { // as the pipeline does for a read from the socket
      context.fireExceptionCaught(e);
    }
  }

  @Override
  public void channelRegistered(ChannelHandlerContext context) {
    watch =
        context
            .executor()
            .scheduleWithFixedDelay(
                () -> refuseStalled(context),
                FrameLayout.FRAME_SECONDS_MAX,
                FrameLayout.FRAME_SECONDS_MAX,
                TimeUnit.SECONDS);
    context.fireChannelRegistered();
  }

  @Override
  public void channelUnregistered(ChannelHandlerContext context) {
    if (watch != null) {
      watch.cancel(false);
    }
    context.fireChannelUnregistered();
  }

  /** A frame that is not read on because this side is busy has time. */
  private void refuseStalled(ChannelHandlerContext context) {
    boolean waiting = frame != null && context.channel().config().isAutoRead();
    int growth = receivedBytes() - bytesAtLastCheck;
    bytesAtLastCheck = receivedBytes();
    if (waiting && incomplete == delivered && growth < FrameLayout.FRAME_GROWTH_BYTES_MIN) {
      String values = "incomplete after " + FrameLayout.FRAME_SECONDS_MAX + " s";
      refuse(context, new FrameRejectedException(RejectReason.TRUNCATED, values));
    }
    incomplete = waiting ? delivered : NONE;
  }

  /** How much of the incomplete frame has arrived. */
  private int receivedBytes() {
    return headerFilled + (payload == null ? 0 : payload.readableBytes());
  }

  private void reportProgress(ChannelHandlerContext context) {
    FrameHeader partial = frame;
    if (partial != null
        && delivered > 0
        && progress.isDueAfter(partial.requestId(), receivedBytes(), System.nanoTime())) {
      context.fireUserEventTriggered(new ReceiveProgress.Event(partial.requestId()));
    }
  }

  private @Nullable ByteBuf bufferForLongRest() {
    FrameHeader partial = frame;
    int rest =
        partial == null || isPostponed()
            ? 0
            : partial.headerBytes() + partial.payloadBytes() - receivedBytes();
    if (rest < IN_PLACE_BYTES_MIN) {
      return null;
    }
    if (gate != null) {
      return SocketOptions.tlsReceiveBuffer(rest);
    }
    return payload == null ? null : payload.retain();
  }

  @SuppressWarnings("ReferenceEquality") // the very buffer; equals compares the bytes
  private boolean isReadInPlace(ByteBuf in) {
    return in == payload;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    ByteBuf in = (ByteBuf) message;
    try {
      FrameHeader current = frame;
      if (current != null && isReadInPlace(in)) {
        if (!in.isWritable()) {
          deliver(context, current);
        }
      } else {
        decode(context, in);
      }
      reportProgress(context);
    } catch (FrameRejectedException e) {
      refuse(context, e);
    } finally {
      in.release();
    }
  }

  private void decode(ChannelHandlerContext context, ByteBuf in) throws FrameRejectedException {
    // Once even without bytes: a resumed frame may be empty.
    for (boolean more = true; more && !refused && !isPostponed(); more = in.isReadable()) {
      advance(context, in);
    }
    if (postponed != null) {
      postponed.writeBytes(in);
    }
  }

  private void advance(ChannelHandlerContext context, ByteBuf in) throws FrameRejectedException {
    FrameHeader current = frame;
    if (current == null) {
      current = readFixed(in);
      if (current == null) {
        return;
      }
      if (delivered == 0) {
        current.verifyFirst();
      }
      if (gate != null) {
        gate.admit(context, current);
      }
      frame = current;
      header = NOTHING;
      headerFilled = 0;
      if (!admission.begin(current)) {
        postponed = context.alloc().ioBuffer(in.readableBytes());
        return;
      }
    }
    if (readHeader(in, current) && readPayload(in, current)) {
      deliver(context, current);
    }
  }

  private @Nullable FrameHeader readFixed(ByteBuf in) throws FrameRejectedException {
    int count = Math.min(in.readableBytes(), fixed.remaining());
    fixed.limit(fixed.position() + count);
    in.readBytes(fixed);
    fixed.limit(FrameLayout.FIXED_BYTES);
    if (fixed.hasRemaining()) {
      return null;
    }
    fixed.clear();
    return FrameHeader.decode(fixed);
  }

  private boolean readHeader(ByteBuf in, FrameHeader current) throws FrameRejectedException {
    int want = current.headerBytes();
    if (headerFilled < want) {
      int count = Math.min(in.readableBytes(), want - headerFilled);
      if (headerFilled + count > header.length) {
        int room = Math.max(HEADER_BYTES_FIRST, HEADER_GROWTH * (headerFilled + count));
        header = Arrays.copyOf(header, Math.min(room, want));
      }
      in.readBytes(header, headerFilled, count);
      headerFilled += count;
      if (headerFilled < want) {
        return false;
      }
      current.verify(header);
    }
    return true;
  }

  private boolean readPayload(ByteBuf in, FrameHeader current) {
    int want = current.payloadBytes();
    if (want == 0) {
      return true;
    }
    ByteBuf gathered = payload;
    if (gathered == null) {
      if (in.readableBytes() >= want) {
        payload = in.readRetainedSlice(want);
        return true;
      }
      gathered = SocketOptions.payload(want);
      payload = gathered;
    }
    gathered.writeBytes(in, Math.min(in.readableBytes(), gathered.writableBytes()));
    return !gathered.isWritable();
  }

  private void deliver(ChannelHandlerContext context, FrameHeader current) {
    ByteBuf bulk = payload;
    Frame complete =
        new Frame(
            current.type(),
            current.kind(),
            current.requestId(),
            ByteBuffer.wrap(header).order(ByteOrder.LITTLE_ENDIAN),
            bulk == null ? Payload.empty() : new NettyPayload(bulk));
    frame = null;
    payload = null;
    delivered++;
    context.fireChannelRead(complete);
  }

  /**
   * Counts and closes. Whoever only looks whether somebody listens, or takes this for a web server,
   * comes again every few seconds: the log has it for who looks for a fault.
   */
  void refuse(ChannelHandlerContext context, FrameRejectedException e) {
    if (stop(e)) {
      LOG.debug("closed {}: {}", context.channel().remoteAddress(), e.reasonAndValues());
    }
    if (gate == null || !gate.closesLater()) {
      var _ = context.close();
    }
  }

  /** Counts and says so, as a peer of ours is told the same; whatever else arrives is ignored. */
  void stop(Channel channel, FrameRejectedException e) {
    if (stop(e)) {
      LOG.info("closing the connection of {}: {}", channel.remoteAddress(), e.reasonAndValues());
    }
  }

  private boolean stop(FrameRejectedException e) {
    if (refused) {
      return false;
    }
    refused = true;
    rejected.add(e.reason());
    dropPartial();
    return true;
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    if (!refused && (frame != null || fixed.position() > 0)) {
      refused = true;
      rejected.add(RejectReason.TRUNCATED);
    }
    dropPartial();
    context.fireChannelInactive();
  }

  private void dropPartial() {
    if (postponed != null) {
      postponed.release();
      postponed = null;
    }
    ByteBuf partial = payload;
    payload = null;
    frame = null;
    if (partial != null) {
      partial.release();
    }
  }
}
