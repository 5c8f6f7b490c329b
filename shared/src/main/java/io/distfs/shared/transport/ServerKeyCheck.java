package io.distfs.shared.transport;

import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import io.distfs.shared.key.KeyId;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.util.function.Predicate;
import javax.net.ssl.SSLException;

/**
 * The client's end of TLS: for the handlers after it the connection begins once its server has
 * proved a key that is one of the cluster's, so nothing is said to any other. Confined to the event
 * loop of its channel.
 */
final class ServerKeyCheck extends ChannelInboundHandlerAdapter {
  private final HostPort to;
  private final Predicate<KeyId> isServer;

  ServerKeyCheck(HostPort to, Predicate<KeyId> isServer) {
    this.to = to;
    this.isServer = isServer;
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    // Not yet.
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) throws SSLException {
    if (!(event instanceof SslHandshakeCompletionEvent handshake)) {
      context.fireUserEventTriggered(event);
      return;
    }
    if (!handshake.isSuccess()) {
      context.fireExceptionCaught(
          new FsException(
              Errno.EHOSTDOWN,
              to + ": TLS failed: " + Reasons.of(handshake.cause()),
              handshake.cause()));
      return;
    }
    KeyId key = Tls.proved(context.pipeline());
    if (!isServer.test(key)) {
      refuse(
          context, "the peer has key " + key + ", which belongs to none of the cluster's servers");
      return;
    }
    context.fireChannelActive();
    context.pipeline().remove(this);
  }

  private void refuse(ChannelHandlerContext context, String why) {
    context.fireExceptionCaught(new FsException(Errno.EHOSTDOWN, to + ": " + why));
  }
}
