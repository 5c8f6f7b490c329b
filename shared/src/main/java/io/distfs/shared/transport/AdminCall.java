package io.distfs.shared.transport;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/** Asks one thing over an {@link AdminSocket}. Confined to the event loop, but for {@link #ask}. */
public final class AdminCall extends ChannelInboundHandlerAdapter {
  private static final long REQUEST_ID = 1;

  private final MessageKind kind;
  private final ByteBuffer header;
  private final CompletableFuture<ByteBuffer> reply = new CompletableFuture<>();
  private boolean greeted;

  private AdminCall(MessageKind kind, ByteBuffer header) {
    this.kind = kind;
    this.header = header;
  }

  /**
   * Sends a request and waits for the reply's header.
   *
   * @throws FsException what the server answered; EACCES, ENOENT or EHOSTDOWN if the socket cannot
   *     be reached, ETIMEDOUT
   * @throws NotLeaderException if another server is to be asked
   */
  public static ByteBuffer ask(Path socket, MessageKind kind, ByteBuffer header, Duration limit) {
    AdminCall call = new AdminCall(kind, header);
    EventLoopGroup loop =
        new MultiThreadIoEventLoopGroup(
            1, new DefaultThreadFactory("distfs-admin-call", true), NioIoHandler.newFactory());
    try {
      new Bootstrap()
          .group(loop)
          .channel(NioDomainSocketChannel.class)
          .handler(
              new ChannelInitializer<Channel>() {
                @Override
                protected void initChannel(Channel channel) {
                  channel.pipeline().addLast(new FrameDecoder(new RejectedFrames()), call);
                }
              })
          .connect(UnixDomainSocketAddress.of(socket))
          .addListener(
              done -> {
                if (!done.isSuccess()) {
                  call.fail(
                      Errno.EHOSTDOWN, "cannot reach " + socket + ": " + Reasons.of(done.cause()));
                }
              });
      return call.reply.orTimeout(limit.toMillis(), TimeUnit.MILLISECONDS).join();
    } catch (CompletionException e) {
      throw switch (e.getCause()) {
        case FsException refused -> refused;
        case NotLeaderException elsewhere -> elsewhere;
        case null, default ->
            new FsException(Errno.ETIMEDOUT, socket + " did not respond within " + limit, e);
      };
    } finally {
      loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    send(context, MessageKind.HELLO, 0, Hello.of(Identity.tool()).encode());
    context.fireChannelActive();
  }

  private static void send(
      ChannelHandlerContext context, MessageKind kind, long id, ByteBuffer header) {
    var _ =
        FrameEncoder.write(
            context.channel(), FrameType.REQUEST, kind.number(), id, header, Payload.empty());
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    Frame frame = (Frame) message;
    frame.payload().close();
    switch (frame.type()) {
      case REPLY_OK -> {
        if (greeted) {
          reply.complete(frame.header());
        } else {
          greeted = true;
          send(context, kind, REQUEST_ID, header);
        }
      }
      case REPLY_ERROR -> reply.completeExceptionally(FailureCodec.decodeError(frame.header()));
      case REPLY_REDIRECT ->
          reply.completeExceptionally(FailureCodec.decodeRedirect(frame.header()));
      default -> fail(Errno.EPROTO, "a request to a client");
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    fail(Errno.EHOSTDOWN, "the connection was closed");
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    fail(Errno.EHOSTDOWN, "the connection broke: " + cause);
  }

  private void fail(Errno errno, String why) {
    reply.completeExceptionally(new FsException(errno, why));
  }
}
