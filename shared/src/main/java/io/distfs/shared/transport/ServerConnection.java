package io.distfs.shared.transport;

import io.distfs.shared.error.Errno;
import io.distfs.shared.id.ClusterId;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The server's end of one connection: HELLO first, then requests to their handlers. Confined to the
 * event loop of its channel, but for the counts, which replies and released payloads lower from any
 * thread.
 *
 * <p>Back-pressure: nothing more is read while {@link #UNANSWERED_MAX} requests wait for their
 * reply, {@link #HELD_BYTES_MAX} bytes of received payloads are not released, or the peer does not
 * take its replies; nor while the next payload waits for its {@link Budgets budget}.
 */
final class ServerConnection extends ChannelInboundHandlerAdapter {
  static final int UNANSWERED_MAX = 4096;
  static final long HELD_BYTES_MAX = 64L << 20;
  static final long HELLO_MILLIS_MAX = 5_000;

  private static final Logger LOG = LoggerFactory.getLogger(ServerConnection.class);

  private final Reception reception;
  private final AtomicInteger unanswered = new AtomicInteger();
  private final AtomicLong heldBytes = new AtomicLong();
  private final Map<Long, ChannelResponder> open = new HashMap<>();
  private final Budgets budgets;
  private final SharedBudget.Account responses = new SharedBudget.Account();
  private final SharedBudget.Account uploads = new SharedBudget.Account();
  private final SharedBudget.Account headers = new SharedBudget.Account();
  private final FrameDecoder decoder;
  private final @Nullable EventLoopGroup bulkLoops;
  private final @Nullable RemotePeer remote;
  private @Nullable Hello peer;
  private @Nullable UploadClaim arriving;
  private boolean hasRequested;
  private boolean lacksProof;
  private @Nullable ScheduledFuture<?> waitForHello;

  /**
   * @param decoder precedes this handler in the pipeline
   * @param bulkLoops where the connection moves if it carries block data; null to stay
   * @param remote who the peer is by its key; null if it is on this machine
   */
  ServerConnection(
      Reception reception,
      Budgets budgets,
      FrameDecoder decoder,
      @Nullable EventLoopGroup bulkLoops,
      @Nullable RemotePeer remote) {
    this.reception = reception;
    this.budgets = budgets;
    this.decoder = decoder;
    this.bulkLoops = bulkLoops;
    this.remote = remote;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    decoder.admitBy(head -> begin(context.channel(), head));
  }

  private boolean begin(Channel channel, FrameHeader head) {
    if (peer == null) {
      return true;
    }
    boolean isFirst = !hasRequested;
    hasRequested = true;
    if (isFirst && bulkLoops != null && Lane.isBulk(MessageKind.of(head.kind()))) {
      moveTo(bulkLoops, channel, head);
    } else if (claimPayload(channel, head)) {
      return true;
    }
    channel.config().setAutoRead(false);
    return false;
  }

  /** Safe only before the first request, while no other thread has a response to write. */
  private void moveTo(EventLoopGroup loops, Channel channel, FrameHeader first) {
    ChannelFutureListener moved =
        registered -> {
          if (registered.isSuccess() && decoder.isPostponed() && claimPayload(channel, first)) {
            resume(channel);
          }
        };
    channel
        .deregister()
        .addListener(
            _ -> {
              if (channel.isOpen()) {
                loops.register(channel).addListener(moved);
              }
            });
  }

  private boolean claimPayload(Channel channel, FrameHeader head) {
    if (UploadClaim.bytesOf(head) == 0
        || (head.kind() == MessageKind.RAFT.number() && !isClient())) {
      return true;
    }
    SharedBudget budget = isClient() ? budgets.uploads() : budgets.forwarded();
    arriving =
        head.payloadBytes() == 0
            ? new UploadClaim(channel, budgets.headers(), headers, head, () -> resume(channel))
            : new UploadClaim(channel, budget, uploads, head, () -> resume(channel));
    return arriving.acquire();
  }

  private void resume(Channel channel) {
    decoder.resume(channel.pipeline());
    pace(channel);
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    if (arriving != null && !decoder.isPostponed()) {
      arriving.advance();
    }
    context.fireChannelReadComplete();
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    long millis = remote == null ? HELLO_MILLIS_MAX : Tls.HANDSHAKE_MILLIS_MAX;
    waitForHello =
        context
            .executor()
            .schedule(
                () -> {
                  if (peer == null && context.channel().isActive()) {
                    refuse(context, RejectReason.HELLO, "none within " + millis + " ms");
                  }
                },
                millis,
                TimeUnit.MILLISECONDS);
    context.fireChannelActive();
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    Frame frame = (Frame) message;
    if (frame.type().isReply()) {
      frame.payload().close();
      refuse(context, RejectReason.TYPE, "a reply to a server");
    } else if (peer == null) {
      greet(context, frame);
    } else {
      dispatch(context.channel(), frame);
    }
  }

  private void greet(ChannelHandlerContext context, Frame frame) {
    frame.payload().close();
    if (frame.kind() != MessageKind.HELLO.number() || frame.type() != FrameType.REQUEST) {
      refuse(context, RejectReason.HELLO, "first frame is of kind " + frame.kind());
      return;
    }
    try {
      Hello hello = Hello.decode(frame.header());
      Identity here = reception.identity();
      String farewell = farewell(hello);
      if (farewell != null) {
        // It first looks whose server says so, by this connection, and then closes it.
        ByteBuffer error = FailureCodec.encodeError(Errno.ESTALE, farewell);
        var _ = send(context.channel(), FrameType.REPLY_ERROR, frame, error);
        return;
      }
      Hello.check(
          here.cluster(), reception.introducer().protocolVersionFor(hello.identity()), hello);
      if (remote != null) {
        remote.says(hello.identity());
      }
      peer = hello;
      lacksProof =
          remote == null ? SecretCheck.isUnproven(context.channel()) : !Hello.offersProof(frame);
      stopWaitingForHello();
      Hello answer = Hello.of(here, reception.introducer().introduction(hello.identity()));
      var _ = send(context.channel(), FrameType.REPLY_OK, frame, answer.encode());
    } catch (FrameRejectedException e) {
      // The one case where the peer is told before the close: its operator can do something.
      ByteBuffer error = FailureCodec.encodeError(Errno.EPROTO, e.reasonAndValues());
      send(context.channel(), FrameType.REPLY_ERROR, frame, error)
          .addListener(ChannelFutureListener.CLOSE);
      decoder.stop(context.channel(), e);
    }
  }

  /** What ends the peer for good: of a cluster that this one was made of. */
  private @Nullable String farewell(Hello hello) {
    ClusterId theirs = hello.identity().cluster();
    return theirs == null || theirs.equals(reception.identity().cluster())
        ? null
        : reception.introducer().farewell(theirs);
  }

  private static ChannelFuture send(
      Channel channel, FrameType type, Frame request, ByteBuffer header) {
    return FrameEncoder.write(
        channel, type, request.kind(), request.requestId(), header, Payload.empty());
  }

  private void dispatch(Channel channel, Frame frame) {
    Payload payload = held(channel, frame.payload());
    Responder responder = responder(channel, frame);
    MessageKind kind = MessageKind.of(frame.kind());
    if (kind == MessageKind.CANCEL && frame.type() == FrameType.ONE_WAY) {
      payload.close();
      cancel(frame.header());
      return;
    }
    RequestHandler handler = kind == null ? null : reception.handlers().get(kind);
    if (kind == null || handler == null) {
      payload.close();
      responder.fail(Errno.EOPNOTSUPP, "message kind " + frame.kind() + " is not served here");
      return;
    }
    Request request =
        new Request(
            kind,
            frame.header(),
            payload,
            remote == null ? null : remote.key(),
            remote == null ? null : remote.holder(),
            peer != null && peer.identity().role() == Identity.Role.SERVER,
            lacksProof,
            remote != null && channel.remoteAddress() instanceof InetSocketAddress from
                ? from.getAddress()
                : null);

    ErrorResponses.guard(kind, responder, () -> handler.handle(request, responder));
  }

  private Responder responder(Channel channel, Frame frame) {
    if (frame.type() == FrameType.ONE_WAY) {
      return new SilentResponder(frame.kind());
    }
    unanswered.incrementAndGet();
    pace(channel);
    long requestId = frame.requestId();
    ChannelResponder responder =
        new ChannelResponder(
            channel,
            frame,
            budgets.responses(),
            responses,
            () -> {
              open.remove(requestId);
              unanswered.decrementAndGet();
              paceSoon(channel);
            });
    open.put(requestId, responder);
    return responder;
  }

  /** The response may have crossed the cancellation. */
  private void cancel(ByteBuffer header) {
    ChannelResponder responder =
        header.remaining() < Long.BYTES ? null : open.get(header.getLong(0));
    if (responder != null) {
      responder.cancel();
    }
  }

  /** Counts a payload until its last owner has closed it. */
  private Payload held(Channel channel, Payload payload) {
    if (payload instanceof NettyPayload received) {
      int bytes = received.bytes();
      Runnable release = arriving == null ? () -> {} : arriving.complete(bytes);
      arriving = null;
      heldBytes.addAndGet(bytes);
      received.onRelease(
          () -> {
            heldBytes.addAndGet(-bytes);
            release.run();
            paceSoon(channel);
          });
      pace(channel);
    } else if (arriving != null) {
      arriving.complete(0).run();
      arriving = null;
    }
    return payload;
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof ReceiveProgress.Event(long requestId) && peer != null) {
      new ProgressNotice(requestId, false).sendOn(context.channel());
    } else {
      context.fireUserEventTriggered(event);
    }
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    pace(context.channel());
    context.fireChannelWritabilityChanged();
  }

  private void paceSoon(Channel channel) {
    if (!channel.config().isAutoRead() && channel.isActive()) {
      channel.eventLoop().execute(() -> pace(channel));
    }
  }

  private void pace(Channel channel) {
    boolean read =
        unanswered.get() < (remote != null && remote.isStranger() ? 1 : UNANSWERED_MAX)
            && heldBytes.get() < HELD_BYTES_MAX
            && channel.isWritable()
            && !decoder.isPostponed();
    if (channel.config().isAutoRead() != read) {
      channel.config().setAutoRead(read);
      if (!read) {
        paceSoon(channel); // what was given back just before saw it still read, and woke nobody
      }
    }
  }

  private boolean isClient() {
    if (remote != null) {
      return remote.isMount();
    }
    Hello from = peer;
    return from != null && from.identity().role() == Identity.Role.CLIENT;
  }

  private void stopWaitingForHello() {
    if (waitForHello != null) {
      var _ = waitForHello.cancel(false);
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    stopWaitingForHello(); // or it would keep what the connection held
    if (arriving != null) {
      arriving.abandon();
    }
    context.fireChannelInactive();
  }

  private void refuse(ChannelHandlerContext context, RejectReason reason, String values) {
    decoder.refuse(context, new FrameRejectedException(reason, values));
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    LOG.debug("connection of {} broke: {}", context.channel().remoteAddress(), cause.toString());
    var _ = context.close();
  }
}
