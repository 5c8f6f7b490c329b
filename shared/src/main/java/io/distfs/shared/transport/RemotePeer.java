package io.distfs.shared.transport;

import io.distfs.shared.error.Errno;
import io.distfs.shared.key.KeyDirectory;
import io.distfs.shared.key.KeyHolder;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.key.KeyQuota;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Who is at the other end of a connection from another machine, and what he may send: the server's
 * end of TLS. Confined to the event loop of its channel.
 *
 * <p>Everybody begins as a stranger, who has a short time and few places. Whoever's key the cluster
 * knows is none any more; once it does not know it any more, the connection ends.
 */
final class RemotePeer extends ChannelInboundHandlerAdapter implements FrameDecoder.Gate {
  /** A key that is taken away is to count no longer than 2 s, farewell included. */
  private static final long LOOK_MILLIS = 500;

  private static final String KEY_UNCHECKED =
      "this server cannot check the machine's key until it has caught up with a leader; try again";

  private final KeyDirectory known;
  private final Strangers.Place place;
  private final KeyQuota readOnlyConnections;
  private final long strangerMillis;
  private final long sinceNanos = System.nanoTime();
  private @Nullable Future<?> looks;
  private @Nullable KeyId key;
  private @Nullable KeyHolder holder;
  private @Nullable Identity said;

  /** The key is read-only, and has no connection left. The peer stays a stranger. */
  private boolean isOverQuota;

  /** As of the last look. */
  private boolean isKeyUnknown;

  private boolean isReplyPending;
  private boolean isClosed;

  /**
   * @param place given back as soon as the key is known
   * @param strangerMillis until then, at most
   */
  RemotePeer(
      KeyDirectory known,
      Strangers.Place place,
      KeyQuota readOnlyConnections,
      long strangerMillis) {
    this.known = known;
    this.place = place;
    this.readOnlyConnections = readOnlyConnections;
    this.strangerMillis = strangerMillis;
  }

  @Override
  public void channelRegistered(ChannelHandlerContext context) {
    looks =
        context
            .executor()
            .scheduleWithFixedDelay(
                () -> look(context), LOOK_MILLIS, LOOK_MILLIS, TimeUnit.MILLISECONDS);
    context.fireChannelRegistered();
  }

  @Override
  public void channelUnregistered(ChannelHandlerContext context) {
    if (looks != null) {
      var _ = looks.cancel(false);
    }
    context.fireChannelUnregistered();
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    isClosed = true;
    if (key != null && holder != null && holder.readOnly()) {
      readOnlyConnections.release(key);
    }
    context.fireChannelInactive();
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) throws SSLException {
    if (event instanceof SslHandshakeCompletionEvent handshake && handshake.isSuccess()) {
      key = Tls.proved(context.pipeline());
      meet();
    }
    context.fireUserEventTriggered(event);
  }

  /** Whether the cluster knows the key by now. */
  private void meet() {
    if (key == null || holder != null || isClosed) {
      return;
    }
    KeyHolder found = known.holder(key);
    isKeyUnknown = found == null;
    if (found == null || (said != null && !KeyRules.agrees(found, said))) {
      return;
    }
    isOverQuota = found.readOnly() && !readOnlyConnections.tryAcquire(key);
    if (!isOverQuota) {
      holder = found;
      place.leaveAsKnown();
    }
  }

  private void look(ChannelHandlerContext context) {
    KeyHolder before = holder;
    if (before != null) {
      if (key == null || !before.equals(known.holder(key))) {
        end(context, "its key was removed");
      }
      return;
    }
    meet();
    long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - sinceNanos);
    if (holder == null && millis >= strangerMillis) {
      end(context, "unauthenticated for " + millis + " ms");
    }
  }

  private static void end(ChannelHandlerContext context, String why) {
    FrameDecoder decoder = context.pipeline().get(FrameDecoder.class);
    decoder.refuse(context, new FrameRejectedException(RejectReason.KEY, why));
  }

  @Override
  public void admit(ChannelHandlerContext context, FrameHeader head) throws FrameRejectedException {
    if (holder == null) {
      meet();
    }
    if (isOverQuota) {
      throw new FrameRejectedException(RejectReason.KEY, "too many connections of read-only keys");
    }
    String refusal = KeyRules.refusal(holder, head);
    if (refusal == null) {
      return;
    }
    if (head.type() == FrameType.REQUEST) { // its operator can do something
      if (isKeyUnknown && key != null) {
        refuseWhenSure(context, head, key, refusal);
      } else {
        reply(context, head, Errno.EACCES, refusal);
      }
    }
    throw new FrameRejectedException(RejectReason.KEY, "kind " + head.kind() + ": " + refusal);
  }

  /** EACCES is final for a program, so it must not come from a server that is merely behind. */
  private void refuseWhenSure(
      ChannelHandlerContext context, FrameHeader head, KeyId unknown, String refusal) {
    isReplyPending = true;
    var _ =
        known
            .awaitCurrent()
            .whenCompleteAsync(
                (_, error) -> {
                  if (error == null && known.holder(unknown) == null) {
                    reply(context, head, Errno.EACCES, refusal);
                  } else {
                    reply(context, head, Errno.EAGAIN, KEY_UNCHECKED);
                  }
                  var _ = context.close();
                },
                context.executor());
  }

  private static void reply(
      ChannelHandlerContext context, FrameHeader head, Errno errno, String message) {
    var _ =
        FrameEncoder.write(
            context.channel(),
            FrameType.REPLY_ERROR,
            head.kind(),
            head.requestId(),
            FailureCodec.encodeError(errno, message),
            Payload.empty());
  }

  @Override
  public boolean closesLater() {
    return isReplyPending;
  }

  /** Believes a HELLO as far as the key goes; what a stranger says counts once his key is known. */
  void says(Identity identity) throws FrameRejectedException {
    if (holder != null && !KeyRules.agrees(holder, identity)) {
      throw new FrameRejectedException(
          RejectReason.KEY,
          "the key is that of " + KeyRules.whose(holder) + ", and HELLO says " + identity);
    }
    said = identity;
  }

  /** The key that was proved; null before the handshake is over. */
  @Nullable KeyId key() {
    return key;
  }

  /** Whose it is; null if the cluster does not know. */
  @Nullable KeyHolder holder() {
    return holder;
  }

  boolean isStranger() {
    return holder == null;
  }

  boolean isMount() {
    return holder instanceof KeyHolder.Mount;
  }
}
