package io.distfs.shared.transport;

import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The client's end of the connection to one address on one lane, over its ups and downs. {@link
 * #submit} and {@link #close} are thread-safe; everything else is confined to one event loop, which
 * is what keeps the order of a lane.
 *
 * <pre>
 *            call                    HELLO answered
 *  IDLE ----------------> CONNECTING --------------> READY
 *   ^                        | failed: what waits ends with EHOSTDOWN,   | broken: what is in
 *   |                        | calls too until the next attempt is due   | flight: EHOSTDOWN
 *   +------------------------+-------------------------------------------+
 * </pre>
 */
final class ClientConnection implements Greeter.Listener {
  /** Calls without a reply yet. */
  static final int CALLS_MAX = 2048;

  /** Bytes submitted and not yet handed to the operating system. */
  static final long OUTBOUND_BYTES_MAX = 64L << 20;

  /**
   * Calls beyond this stay in {@link #waiting}, where one that times out costs the link nothing.
   */
  private static final WriteBufferWaterMark WRITE_BUFFER =
      new WriteBufferWaterMark(1 << 20, 2 << 20);

  /** A socket takes smaller requests even when its peer is dead, so they show no progress. */
  private static final int LARGE_BYTES_MIN = 16 << 10;

  private static final long BACKOFF_MILLIS_FIRST = 50;
  private static final long BACKOFF_MILLIS_MAX = 500;
  private static final int BACKOFF_DOUBLINGS_MAX = 4;

  private static final Logger LOG = LoggerFactory.getLogger(ClientConnection.class);

  private final HostPort to;
  private final Lane lane;
  private final EventLoop loop;
  private final Connector connector;
  private final LinkMonitor link;
  private final Backlog backlog;

  private final AtomicInteger callsInFlight = new AtomicInteger();
  private final AtomicLong outboundBytes = new AtomicLong();

  private final ArrayDeque<PendingCall> waiting = new ArrayDeque<>();

  /** Requests until their response, one-way messages until the socket has taken them. */
  private final Map<Long, PendingCall> sent = new HashMap<>();

  private volatile @Nullable Channel channel;
  private @Nullable FsException lastFailure;
  private @Nullable Future<?> limitRestored;
  private boolean connecting;
  private boolean closed;
  private long lastId;
  private int failures;
  private volatile long retryAtNanos;

  ClientConnection(HostPort to, Lane lane, Connector.Shared shared, LinkMonitor link) {
    this.link = link;
    this.backlog = new Backlog(link);
    this.to = to;
    this.lane = lane;
    this.loop = shared.loops().next();
    this.connector = new Connector(to, loop, shared);
  }

  /** See {@link Backlog#isPresent}. Thread-safe. */
  boolean hasBacklog() {
    return backlog.isPresent();
  }

  /** Thread-safe. */
  boolean isReady() {
    return channel != null;
  }

  /** The calls in flight. Thread-safe. */
  int calls() {
    return callsInFlight.get();
  }

  /** Connects without a call, unless an attempt has just failed. Thread-safe. */
  void open() {
    try {
      loop.execute(
          () -> {
            if (!closed
                && !connecting
                && channel == null
                && (lastFailure == null || System.nanoTime() - retryAtNanos >= 0)) {
              connecting = true;
              connector.open(this);
            }
          });
    } catch (RejectedExecutionException e) {
      LOG.debug("the client is closed; not connecting to {}", this, e);
    }
  }

  /** See {@link RpcClient#resetBackoff}. Thread-safe. */
  void resetBackoff() {
    retryAtNanos = System.nanoTime();
  }

  /** Admits a call or ends it at once; never blocks. */
  void submit(PendingCall call, Duration deadline) {
    FsException refusal = admit(call, deadline);
    if (refusal != null) {
      call.refuse(refusal);
      return;
    }
    callsInFlight.incrementAndGet();
    outboundBytes.addAndGet(call.bytes());
    try {
      loop.execute(() -> accept(call, deadline));
    } catch (RejectedExecutionException e) {
      call.refuse(new FsException(Errno.EHOSTDOWN, "the client is closed", e));
    }
  }

  private @Nullable FsException admit(PendingCall call, Duration deadline) {
    RpcClient.Outgoing message = call.message();
    if (!FrameEncoder.fits(call.kind().number(), message.header(), message.payload())) {
      return new FsException(
          Errno.E2BIG, call.kind() + " of " + call.bytes() + " bytes is longer than a frame");
    }
    if (!deadline.isPositive()) {
      return new FsException(Errno.ETIMEDOUT, call.kind() + " to " + to + ": no time left");
    }
    if (message.flow().isForwarded()) {
      // Bounded by the budget that admitted it. A refusal would cost the block a replica.
      return null;
    }
    if (callsInFlight.get() >= CALLS_MAX) {
      return new FsException(Errno.EAGAIN, CALLS_MAX + " calls in flight to " + this);
    }
    if (outboundBytes.get() + call.bytes() > OUTBOUND_BYTES_MAX) {
      return new FsException(Errno.EAGAIN, outboundBytes.get() + " bytes unsent to " + this);
    }
    return null;
  }

  private void accept(PendingCall call, Duration deadline) {
    call.numbered(++lastId);
    expireIn(TimeUnit.NANOSECONDS.convert(deadline) - call.ageNanos(), call, deadline);
    if (closed) {
      unsent(call);
      fail(call, new FsException(Errno.EHOSTDOWN, "the client is closed"));
    } else if (channel != null) {
      waiting.add(call);
      sendWaiting();
    } else {
      await(call);
    }
  }

  private void await(PendingCall call) {
    FsException failure = lastFailure;
    if (failure != null && System.nanoTime() - retryAtNanos < 0) {
      unsent(call);
      fail(call, new FsException(failure.errno(), this + " is down: " + failure.getMessage()));
      return;
    }
    waiting.add(call);
    if (!connecting) {
      connecting = true;
      if (failure == null) {
        link.connecting(to);
      }
      connector.open(this);
    }
  }

  private void sendWaiting() {
    while (channel != null && channel.isWritable() && !waiting.isEmpty()) {
      send(channel, waiting.remove());
    }
  }

  /** In a task of its own: the event can fire in the middle of a write. */
  @Override
  public void writabilityChanged() {
    if (!waiting.isEmpty()) {
      loop.execute(this::sendWaiting);
    }
  }

  private void send(Channel open, PendingCall call) {
    sent.put(call.id(), call);
    FrameEncoder.write(
            open,
            call.isOneWay() ? FrameType.ONE_WAY : FrameType.REQUEST,
            call.kind().number(),
            call.id(),
            call.message().header(),
            call.message().payload())
        .addListener(
            written -> {
              outboundBytes.addAndGet(-call.bytes());
              if (written.isSuccess() && call.bytes() >= LARGE_BYTES_MIN) {
                // The only sign of progress with servers that send no notices.
                backlog.writtenAfter(call.ageNanos());
                advanceFrom(call.id());
              }
              if (!call.isOneWay()) {
                return;
              }
              sent.remove(call.id());
              if (written.isSuccess()) {
                succeed(call, PendingCall.written());
              } else {
                fail(call, new FsException(Errno.EHOSTDOWN, this + ": " + written.cause()));
              }
            });
  }

  @Override
  public void accepted() {
    link.accepting(to, true);
  }

  @Override
  public void ready(Channel open) {
    connecting = false;
    channel = open;
    failures = 0;
    lastFailure = null;
    open.config().setWriteBufferWaterMark(WRITE_BUFFER);
    if (open.pipeline().get(SslHandler.class) != null) {
      link.connectedRemotely();
    }
    if (open.localAddress() instanceof InetSocketAddress near
        && open.remoteAddress() instanceof InetSocketAddress far) {
      link.connected(to, near.getAddress().equals(far.getAddress()));
    }
    sendWaiting();
  }

  /** A request has advanced, and with it all that are queued behind it. */
  private void advanceFrom(long requestId) {
    long now = System.nanoTime();
    waiting.forEach(call -> call.advanced(now));
    for (PendingCall call : sent.values()) {
      if (call.id() >= requestId) {
        call.advanced(now);
      }
    }
  }

  private void keepSlowLink() {
    if (limitRestored != null) {
      limitRestored.cancel(false);
    }
    if (channel instanceof EpollSocketChannel open && open.isOpen()) {
      limitRestored = SocketOptions.suspendUnacknowledgedLimit(open);
    }
  }

  private void noticed(ProgressNotice notice) {
    PendingCall call = sent.get(notice.requestId());
    if (!notice.received()) {
      backlog.sending(notice.requestId(), lastId);
      keepSlowLink();
      advanceFrom(notice.requestId());
    } else if (call != null && call.isCancelled()) {
      cancel(call);
    } else if (call != null) {
      call.advanced(System.nanoTime());
    }
  }

  /** Tells the server, unless that is not reading. One of 0.4.0 ignores the message. */
  private void cancel(PendingCall call) {
    Channel open = channel;
    if (call.isQuery() && open != null && open.isWritable()) {
      ByteBuffer header =
          ByteBuffer.allocate(Long.BYTES).order(ByteOrder.LITTLE_ENDIAN).putLong(0, call.id());
      int kind = MessageKind.CANCEL.number();
      var _ = FrameEncoder.write(open, FrameType.ONE_WAY, kind, 0, header, Payload.empty());
    }
  }

  @Override
  public void receiving(long requestId) {
    long now = System.nanoTime();
    backlog.receiving(requestId, lastId);
    waiting.forEach(call -> call.responseAdvanced(requestId, now));
    sent.values().forEach(call -> call.responseAdvanced(requestId, now));
  }

  @Override
  public void arrived(Frame reply) {
    PendingCall call = sent.remove(reply.requestId());
    if (call == null) {
      // A notice, or a response past its deadline.
      reply.payload().close();
      ProgressNotice notice = ProgressNotice.in(reply);
      if (notice != null) {
        noticed(notice);
      }
      return;
    }
    switch (reply.type()) {
      case REPLY_OK -> succeed(call, new Reply(reply.header(), reply.payload()));
      case REPLY_ERROR -> {
        reply.payload().close();
        fail(call, FailureCodec.decodeError(reply.header()));
      }
      case REPLY_REDIRECT -> {
        reply.payload().close();
        fail(call, FailureCodec.decodeRedirect(reply.header()));
      }
      case REQUEST, ONE_WAY ->
          throw new IllegalStateException("the greeter let " + reply.type() + " through");
    }
  }

  @Override
  public void ended(FsException cause) {
    link.accepting(
        to,
        cause.getCause() instanceof TimeoutException
            || cause.getCause() instanceof SslHandshakeTimeoutException);
    if (channel == null) {
      long backoff =
          Math.min(
              BACKOFF_MILLIS_MAX,
              BACKOFF_MILLIS_FIRST << Math.min(failures, BACKOFF_DOUBLINGS_MAX));
      failures++;
      retryAtNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(backoff);
      lastFailure = cause;
    }
    connecting = false;
    channel = null;
    failAll(cause);
  }

  private void failAll(FsException cause) {
    List<PendingCall> lost = new ArrayList<>(sent.values());
    sent.clear();
    lost.forEach(call -> fail(call, cause));
    for (PendingCall call = waiting.poll(); call != null; call = waiting.poll()) {
      unsent(call);
      fail(call, cause);
    }
  }

  private void expireIn(long nanos, PendingCall call, Duration deadline) {
    call.expireBy(loop.schedule(() -> expire(call, deadline), nanos, TimeUnit.NANOSECONDS));
  }

  private void expire(PendingCall call, Duration deadline) {
    long extension = call.extension(deadline, lastId);
    if (extension > 0) {
      expireIn(extension, call, deadline);
      return;
    }
    if (waiting.remove(call)) {
      unsent(call);
    }
    if (sent.remove(call.id()) != null) {
      cancel(call);
    }
    fail(
        call,
        new FsException(
            Errno.ETIMEDOUT,
            call.kind() + " to " + this + ": no response within " + deadline.toMillis() + " ms"));
  }

  /** Gives up what a call holds that will never be written. */
  private void unsent(PendingCall call) {
    outboundBytes.addAndGet(-call.bytes());
    call.message().payload().close();
  }

  private void succeed(PendingCall call, Reply reply) {
    if (call.end()) {
      callsInFlight.decrementAndGet();
      call.succeed(reply);
    } else {
      reply.payload().close();
    }
  }

  private void fail(PendingCall call, RuntimeException cause) {
    if (call.end()) {
      callsInFlight.decrementAndGet();
      call.fail(cause);
    }
  }

  /** Ends all calls; the channel closes on its event loop. */
  void close() {
    loop.execute(
        () -> {
          closed = true;
          Channel open = channel;
          channel = null;
          failAll(new FsException(Errno.EHOSTDOWN, "the client is closed"));
          if (open != null) {
            var _ = open.close();
          }
        });
  }

  @Override
  public String toString() {
    return to + " (" + lane + ")";
  }
}
