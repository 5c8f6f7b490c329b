package io.distfs.shared.transport;

import io.distfs.shared.error.Errno;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets only root and the server's own account use a connection, see {@link OtherUsers#REFUSED}.
 * Nothing is read before it is known whose it is; then this takes itself out of the way, or answers
 * the HELLO with what to do. Confined to the event loop, but for finding out.
 */
final class OwnerCheck extends ChannelInboundHandlerAdapter {
  private static final Logger LOG = LoggerFactory.getLogger(OwnerCheck.class);
  private static final PeerOwner PEERS = new PeerOwner(OwnerCheck::refusal);

  private boolean isDecided;
  private @Nullable String refusal;

  @Override
  public void channelActive(ChannelHandlerContext context) {
    context.channel().config().setAutoRead(false);
    PEERS.judge(context, found -> decided(context, found));
    context.fireChannelActive();
  }

  private static String refusal(int uid, int own) {
    return "user "
        + uid
        + " is refused by this server of user "
        + own
        + "; use sudo, or a command that the mount serves: get, du, quota list, snapshot list, trash."
        + " 'other-users: allowed' in server.yaml would give all local users root"
        + " access to all files";
  }

  private void decided(ChannelHandlerContext context, @Nullable String found) {
    if (context.isRemoved()) {
      return; // who connected only to hear who answers has gone
    }
    isDecided = true;
    refusal = found;
    if (found == null) {
      context.pipeline().remove(this);
    }
    context.channel().config().setAutoRead(true);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    Frame frame = (Frame) message;
    frame.payload().close();
    if (!isDecided) {
      // The last words of a peer that went while it was looked at: they come without being read
      // for.
      LOG.debug("{} has gone before it was known whose it is", context.channel().remoteAddress());
      var _ = context.close();
      return;
    }
    LOG.warn("refused the connection of {}: {}", context.channel().remoteAddress(), refusal);
    FrameEncoder.write(
            context.channel(),
            FrameType.REPLY_ERROR,
            frame.kind(),
            frame.requestId(),
            FailureCodec.encodeError(Errno.EACCES, String.valueOf(refusal)),
            Payload.empty())
        .addListener(ChannelFutureListener.CLOSE);
  }
}
