package io.distfs.shared.transport;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The client's handler on a channel: says HELLO, waits for the server's, finds out whose server it
 * is, then passes replies on. Confined to the event loop of its channel.
 */
final class Greeter extends ChannelInboundHandlerAdapter {
  static final long HELLO_MILLIS_MAX = 2_000;

  private static final long HELLO_REQUEST_ID = 0;

  private final Identity identity;
  private final Agreement agreement;
  private final @Nullable PeerOwner owners;
  private final Listener listener;
  private State state = State.WAITS_FOR_HELLO;
  private boolean ended;
  private boolean isOwnerTrusted;
  private @Nullable Hello met;

  private enum State {
    WAITS_FOR_HELLO,
    LOOKS_WHOSE_IT_IS,
    READY
  }

  /** Decides whether the server that answered is one to talk to. */
  @FunctionalInterface
  interface Agreement {
    void met(Hello server) throws FrameRejectedException;

    /** The same of a server that is what it says, by its account or its key. */
    default void believed(Hello server) throws FrameRejectedException {}
  }

  /** Learns what becomes of a channel: ready at most once, in the end ended exactly once. */
  interface Listener {
    void ready(Channel channel);

    /** The server's host has accepted the connection, and the server has yet to answer. */
    default void accepted() {}

    /** A reply; the listener owns its payload. */
    void arrived(Frame reply);

    /** More bytes of the response to this request have arrived. */
    default void receiving(long requestId) {}

    /** The channel may accept writes again. */
    default void writabilityChanged() {}

    void ended(FsException cause);
  }

  /**
   * @param owners judges whose the server is; null where a key has proved it
   */
  Greeter(Identity identity, Agreement agreement, @Nullable PeerOwner owners, Listener listener) {
    this.identity = identity;
    this.agreement = agreement;
    this.owners = owners;
    this.listener = listener;
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    sendHello(context, Hello.of(identity).encodeOfferingProof());
    // A server that has just proved its key is not paused, at most busy.
    long millis = owners == null ? Tls.HANDSHAKE_MILLIS_MAX : HELLO_MILLIS_MAX;
    var _ =
        context
            .executor()
            .schedule(
                () -> {
                  if (state != State.READY) {
                    String missing = state == State.WAITS_FOR_HELLO ? "HELLO" : "owner found";
                    String why =
                        context.channel().remoteAddress()
                            + ": no "
                            + missing
                            + " in "
                            + millis
                            + " ms";
                    end(context, new FsException(Errno.EHOSTDOWN, why, new TimeoutException()));
                  }
                },
                millis,
                TimeUnit.MILLISECONDS);
  }

  private static void sendHello(ChannelHandlerContext context, ByteBuffer header) {
    var _ =
        FrameEncoder.write(
            context.channel(),
            FrameType.REQUEST,
            MessageKind.HELLO.number(),
            HELLO_REQUEST_ID,
            header,
            Payload.empty());
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    Frame frame = (Frame) message;
    if (!frame.type().isReply()) {
      frame.payload().close();
      refuse(context, new FrameRejectedException(RejectReason.TYPE, "a request to a client"));
      return;
    }
    switch (state) {
      case WAITS_FOR_HELLO -> greet(context, frame);
      case LOOKS_WHOSE_IT_IS -> {
        frame.payload().close();
        refuse(context, new FrameRejectedException(RejectReason.TYPE, "a reply to nothing"));
      }
      case READY -> listener.arrived(frame);
    }
  }

  private void greet(ChannelHandlerContext context, Frame frame) {
    frame.payload().close();
    if (frame.kind() != MessageKind.HELLO.number() || frame.type() == FrameType.REPLY_REDIRECT) {
      refuse(context, new FrameRejectedException(RejectReason.HELLO, "kind " + frame.kind()));
      return;
    }
    if (frame.type() == FrameType.REPLY_ERROR) {
      failed(context, FailureCodec.decodeError(frame.header()));
      return;
    }
    if (owners != null && !isOwnerTrusted && LocalSecret.isChallenge(frame.header())) {
      state = State.LOOKS_WHOSE_IT_IS;
      judge(context, refusal -> prove(context, frame.header(), refusal));
      return;
    }
    try {
      met = Hello.decode(frame.header());
      agreement.met(met);
    } catch (FrameRejectedException e) {
      refuse(context, e);
      return;
    }
    state = State.LOOKS_WHOSE_IT_IS;
    judge(context, refusal -> judged(context, refusal));
  }

  /** Only to a trusted server, which then sends its HELLO. */
  private void prove(
      ChannelHandlerContext context, ByteBuffer challenge, @Nullable String refusal) {
    if (refusal != null) {
      end(context, Errno.EHOSTDOWN, refusal);
      return;
    }
    isOwnerTrusted = true;
    state = State.WAITS_FOR_HELLO;
    InetSocketAddress server = (InetSocketAddress) context.channel().remoteAddress();
    Thread.ofVirtual()
        .name("distfs-proof-" + server)
        .start(() -> sendHello(context, LocalSecret.prove(challenge, server)));
  }

  /** On this machine by its owner; one on another has proved its key already. */
  private void judge(ChannelHandlerContext context, Consumer<@Nullable String> told) {
    if (owners == null || isOwnerTrusted) {
      told.accept(null);
    } else {
      owners.judge(context, told);
    }
  }

  /** Who is told that its cluster is over ends for good: only a server of the right user may. */
  private void failed(ChannelHandlerContext context, FsException error) {
    if (error.errno() != Errno.ESTALE) {
      end(context, error);
      return;
    }
    state = State.LOOKS_WHOSE_IT_IS;
    judge(
        context,
        refusal ->
            end(context, refusal == null ? error : new FsException(Errno.EHOSTDOWN, refusal)));
  }

  private void judged(ChannelHandlerContext context, @Nullable String refusal) {
    if (ended) {
      return;
    }
    if (refusal != null) {
      end(context, Errno.EHOSTDOWN, refusal);
      return;
    }
    try {
      agreement.believed(Objects.requireNonNull(met)); // else nobody was judged
    } catch (FrameRejectedException e) {
      refuse(context, e);
      return;
    }
    state = State.READY;
    listener.ready(context.channel());
  }

  private void refuse(ChannelHandlerContext context, FrameRejectedException e) {
    context.pipeline().get(FrameDecoder.class).stop(context.channel(), e);
    end(context, Errno.EPROTO, e.reasonAndValues());
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof ReceiveProgress.Event(long requestId)) {
      listener.receiving(requestId);
    } else {
      context.fireUserEventTriggered(event);
    }
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    listener.writabilityChanged();
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    end(context, Errno.EHOSTDOWN, "the connection was closed");
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    if (cause instanceof FsException known) {
      end(context, known);
    } else {
      end(context, Errno.EHOSTDOWN, "the connection broke: " + cause);
    }
  }

  private void end(ChannelHandlerContext context, Errno errno, String why) {
    end(context, new FsException(errno, context.channel().remoteAddress() + ": " + why));
  }

  private void end(ChannelHandlerContext context, FsException cause) {
    if (!ended) {
      ended = true;
      var _ = context.close();
      listener.ended(cause);
    }
  }
}
