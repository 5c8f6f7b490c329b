package io.distfs.shared.transport;

import io.distfs.shared.error.Errno;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds a local client's HELLO back until it has answered a challenge of the {@link LocalSecret}. A
 * proof removes this handler. Without one it stays, and ends the connection at the first frame for
 * which a proof is required. Confined to the event loop.
 */
final class SecretCheck extends ChannelInboundHandlerAdapter {
  private static final Logger LOG = LoggerFactory.getLogger(SecretCheck.class);

  private final LocalSecret secret;
  private final BooleanSupplier requiresProof;
  private boolean isFirst = true;
  private boolean isRefused;
  private @Nullable Challenged challenged;

  private record Challenged(Frame hello, ByteBuffer challenge) {}

  SecretCheck(LocalSecret secret, BooleanSupplier requiresProof) {
    this.secret = secret;
    this.requiresProof = requiresProof;
  }

  /** Whether a connection is served only because no proof is required yet. */
  static boolean isUnproven(Channel channel) {
    return channel.pipeline().get(SecretCheck.class) != null;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    Frame frame = (Frame) message;
    Challenged open = challenged;
    challenged = null;
    if (open != null) {
      verify(context, open, frame);
    } else if (isFirst && Hello.offersProof(frame)) {
      ByteBuffer challenge = secret.newChallenge();
      challenged = new Challenged(frame, challenge); // a first frame has no payload
      var _ = reply(context, FrameType.REPLY_OK, frame, challenge.duplicate());
    } else {
      passUnproven(context, frame);
    }
    isFirst = false;
  }

  private void verify(ChannelHandlerContext context, Challenged open, Frame proof) {
    proof.payload().close();
    InetSocketAddress here = (InetSocketAddress) context.channel().localAddress();
    if (secret.accepts(proof.header(), open.challenge(), here)) {
      context.pipeline().remove(this);
      context.fireChannelRead(open.hello());
    } else {
      passUnproven(context, open.hello());
    }
  }

  private void passUnproven(ChannelHandlerContext context, Frame frame) {
    if (!requiresProof.getAsBoolean()) {
      context.fireChannelRead(frame);
      return;
    }
    frame.payload().close();
    if (isRefused) {
      return;
    }
    isRefused = true;
    if (frame.kind() != MessageKind.HELLO.number()) {
      var _ = context.close(); // not as this request's outcome: the client may try another server
      return;
    }
    String refusal =
        ("this local client is refused, because it has not proved that it can read %s; upgrade it"
                + " if it is older than 0.5.0, and in a container mount that file at the same path")
            .formatted(secret.file());
    LOG.warn("refused the connection of {}: {}", context.channel().remoteAddress(), refusal);
    reply(context, FrameType.REPLY_ERROR, frame, FailureCodec.encodeError(Errno.EACCES, refusal))
        .addListener(ChannelFutureListener.CLOSE);
  }

  private static ChannelFuture reply(
      ChannelHandlerContext context, FrameType type, Frame request, ByteBuffer header) {
    return FrameEncoder.write(
        context.channel(), type, request.kind(), request.requestId(), header, Payload.empty());
  }
}
