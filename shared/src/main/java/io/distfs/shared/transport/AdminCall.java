package io.distfs.shared.transport;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.runtime.Futures;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Asks one thing over an {@link AdminSocket}. Confined to the event loop, but for {@link #ask}. */
public final class AdminCall extends ChannelInboundHandlerAdapter {
  private static final long REQUEST_ID = 1;

  private final MessageKind kind;
  private final ByteBuffer header;
  private final ByteBuffer payload;
  private final CompletableFuture<Response> reply = new CompletableFuture<>();
  private boolean greeted;

  /** A response, on the heap. */
  public record Response(ByteBuffer header, ByteString payload) {}

  AdminCall(MessageKind kind, ByteBuffer header, ByteBuffer payload) {
    this.kind = kind;
    this.header = header;
    this.payload = payload;
  }

  /**
   * Sends a request and waits for the reply's header.
   *
   * @throws FsException what the server answered; EACCES, ENOENT or EHOSTDOWN if the socket cannot
   *     be reached, ETIMEDOUT
   * @throws NotLeaderException if another server is to be asked
   */
  public static ByteBuffer ask(Path socket, MessageKind kind, ByteBuffer header, Duration limit) {
    try (AdminCaller caller = new AdminCaller()) {
      return caller.call(socket, kind, header, ByteBuffer.allocate(0), limit).header();
    }
  }

  /** The same, with the codecs of an {@link Rpc}. */
  public static <Q, R> R ask(Path socket, Rpc<Q, R> rpc, Q request, Duration limit) {
    return rpc.decodeResponse(ask(socket, rpc.kind(), rpc.encodeRequest(request), limit));
  }

  Response run(EventLoopGroup loop, Path socket, Duration limit) {
    ChannelFuture connection =
        new Bootstrap()
            .group(loop)
            .channel(NioDomainSocketChannel.class)
            .handler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    channel
                        .pipeline()
                        .addLast(new FrameDecoder(new RejectedFrames()), AdminCall.this);
                  }
                })
            .connect(UnixDomainSocketAddress.of(socket))
            .addListener(
                done -> {
                  if (!done.isSuccess()) {
                    fail(
                        Errno.EHOSTDOWN,
                        "cannot reach " + socket + ": " + Reasons.of(done.cause()));
                  }
                });
    try {
      return Futures.join(
          reply.orTimeout(limit.toMillis(), TimeUnit.MILLISECONDS),
          cause ->
              cause instanceof NotLeaderException elsewhere
                  ? elsewhere
                  : Futures.asFsException(
                      cause, Errno.ETIMEDOUT, socket + " did not respond within " + limit));
    } finally {
      var _ = connection.channel().close();
    }
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    send(context, MessageKind.HELLO, 0, Hello.of(Identity.tool()).encode(), Payload.empty());
    context.fireChannelActive();
  }

  private static void send(
      ChannelHandlerContext context,
      MessageKind kind,
      long id,
      ByteBuffer header,
      Payload payload) {
    var _ =
        FrameEncoder.write(
            context.channel(), FrameType.REQUEST, kind.number(), id, header, payload);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    Frame frame = (Frame) message;
    byte[] bytes = new byte[frame.payload().bytes()];
    Stream.of(frame.payload().views()).forEach(ByteBuffer.wrap(bytes)::put);
    frame.payload().close();
    if (frame.kind() == MessageKind.PROGRESS.number()) {
      return; // has the type of a reply, but the payload is still arriving
    }
    switch (frame.type()) {
      case REPLY_OK -> {
        if (greeted) {
          reply.complete(new Response(frame.header(), ByteString.wrap(bytes)));
        } else {
          greeted = true;
          send(context, kind, REQUEST_ID, header, Payload.of(payload));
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
