package io.distfs.shared.transport;

import io.netty.channel.Channel;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/**
 * Tells a client that a request is slow but advancing. It travels as a reply with request ID 0,
 * which no call has, so clients that predate it drop it like a late response.
 *
 * <pre>
 *  0 request ID u64 | 8 stage u8: 0 being received, 1 being processed
 * </pre>
 *
 * @param received whether the server has the whole request
 */
record ProgressNotice(long requestId, boolean received) {
  private static final int BYTES = Long.BYTES + 1;

  /** Sends it, unless the peer is not reading: notices must not pile up. */
  void sendOn(Channel channel) {
    if (channel.isWritable()) {
      int kind = MessageKind.PROGRESS.number();
      var _ = FrameEncoder.write(channel, FrameType.REPLY_OK, kind, 0, encode(), Payload.empty());
    }
  }

  ByteBuffer encode() {
    return ByteBuffer.allocate(BYTES)
        .order(ByteOrder.LITTLE_ENDIAN)
        .putLong(requestId)
        .put((byte) (received ? 1 : 0))
        .flip();
  }

  /** The notice in a frame, or null if the frame is anything else. */
  static @Nullable ProgressNotice in(Frame frame) {
    ByteBuffer fields = frame.header();
    return frame.kind() == MessageKind.PROGRESS.number() && fields.remaining() >= BYTES
        ? new ProgressNotice(fields.getLong(0), fields.get(Long.BYTES) != 0)
        : null;
  }
}
