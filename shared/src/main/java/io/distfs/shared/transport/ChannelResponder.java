package io.distfs.shared.transport;

import io.distfs.shared.error.Errno;
import io.distfs.shared.id.ServerId;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import java.nio.ByteBuffer;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers one request over its channel. Thread-safe; the second answer is a broken invariant. */
final class ChannelResponder implements Responder {
  private static final Logger LOG = LoggerFactory.getLogger(ChannelResponder.class);

  private static final long PROGRESS_MILLIS = 500;

  private final Channel channel;
  private final int kind;
  private final long requestId;
  private final Runnable onWritten;
  private final AtomicBoolean answered = new AtomicBoolean();
  private final SharedBudget budget;
  private final SharedBudget.Account account;
  private volatile @Nullable ResponseClaim claim;
  private volatile boolean isCancelled;

  /**
   * @param onWritten runs once, when the reply is with the operating system or will never be
   */
  ChannelResponder(
      Channel channel,
      Frame request,
      SharedBudget budget,
      SharedBudget.Account account,
      Runnable onWritten) {
    this.channel = channel;
    this.kind = request.kind();
    this.requestId = request.requestId();
    this.budget = budget;
    this.account = account;
    this.onWritten = onWritten;
  }

  @Override
  public void reply(ByteBuffer header, Payload payload) {
    if (FrameEncoder.fits(kind, header, payload)) {
      answer(FrameType.REPLY_OK, header, payload);
      return;
    }
    LOG.error("reply to kind {} of {} + {} bytes", kind, header.remaining(), payload.bytes());
    String size = header.remaining() + " + " + payload.bytes() + " bytes";
    payload.close();
    fail(Errno.EOVERFLOW, "the reply of " + size + " is longer than a frame may be");
  }

  @Override
  public void fail(Errno errno, String message) {
    answer(FrameType.REPLY_ERROR, FailureCodec.encodeError(errno, message), Payload.empty());
  }

  @Override
  public void redirect(@Nullable ServerId leader) {
    answer(FrameType.REPLY_REDIRECT, FailureCodec.encodeRedirect(leader), Payload.empty());
  }

  @Override
  public Object connection() {
    return channel;
  }

  /** The caller has sent {@link MessageKind#CANCEL}. */
  void cancel() {
    isCancelled = true;
  }

  @Override
  public boolean isAbandoned() {
    return isCancelled || !channel.isActive();
  }

  /** {@inheritDoc} An event loop runs its tasks after it has read from all channels. */
  @Override
  public void afterArrivals(Runnable task) {
    EventLoop loop = channel.eventLoop();
    if (loop.inEventLoop() && !loop.isShuttingDown()) {
      loop.execute(task);
    } else {
      task.run();
    }
  }

  @Override
  public boolean reserve(int bytes, Runnable retry) {
    ResponseClaim earlier = claim;
    if (bytes < ResponseClaim.BYTES_MIN || (earlier != null && !earlier.isExpired())) {
      return true;
    }
    ResponseClaim wanted = new ResponseClaim(budget, account, bytes, () -> resume(retry));
    claim = wanted;
    if (wanted.acquire()) {
      return true;
    }
    reportProgressWhile(wanted::pollWaiting);
    return false;
  }

  private void resume(Runnable retry) {
    try {
      channel.eventLoop().execute(retry);
    } catch (RejectedExecutionException e) {
      LOG.debug("the event loop has ended, and the connection with it", e);
    }
  }

  @Override
  public void afterWhile(long nanos, Runnable task) {
    try {
      var _ = channel.eventLoop().schedule(task, nanos, TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException e) {
      LOG.debug("the event loop has ended; not waiting", e);
      task.run();
    }
  }

  @Override
  public void reportProgressWhile(BooleanSupplier advancing) {
    try {
      var _ =
          channel
              .eventLoop()
              .schedule(() -> reportProgress(advancing), PROGRESS_MILLIS, TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException e) {
      LOG.debug("the event loop has ended; reporting no progress", e);
    }
  }

  private void reportProgress(BooleanSupplier advancing) {
    if (answered.get() || isAbandoned()) {
      return;
    }
    if (advancing.getAsBoolean()) {
      new ProgressNotice(requestId, true).sendOn(channel);
    }
    reportProgressWhile(advancing);
  }

  private void answer(FrameType type, ByteBuffer header, Payload payload) {
    if (!answered.compareAndSet(false, true)) {
      payload.close();
      throw new IllegalStateException("request " + requestId + " answered twice, now " + type);
    }
    Runnable release = charge(FrameEncoder.bytes(header, payload));
    FrameEncoder.write(channel, type, kind, requestId, header, payload)
        .addListener(
            written -> {
              release.run();
              onWritten.run();
            });
  }

  private Runnable charge(int bytes) {
    ResponseClaim reserved = claim;
    if (reserved != null) {
      return reserved.complete(bytes);
    }
    return bytes < ResponseClaim.BYTES_MIN
        ? () -> {}
        : new ResponseClaim(budget, account, bytes, () -> {}).complete(bytes);
  }
}
