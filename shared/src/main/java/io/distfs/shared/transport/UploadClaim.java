package io.distfs.shared.transport;

import io.netty.channel.Channel;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The memory for a payload or a large header that is about to arrive. Until it is granted the
 * connection is not read, and the sender gets progress notices, which also keep TCP from giving up
 * on the closed window. Confined to the event loop of its channel, but for the callbacks of the
 * budget.
 */
final class UploadClaim implements SharedBudget.Claimant {
  private static final Logger LOG = LoggerFactory.getLogger(UploadClaim.class);

  /** A sender that stops within a frame for so long loses its connection, if others starve. */
  private static final int SENDER_STALLED_TICKS_MAX = 8;

  /** Longer than that, so the fault is here, such as a hung disk: senders should time out. */
  private static final int BUDGET_STALLED_TICKS_MAX = 12;

  private final Channel channel;
  private final SharedBudget budget;
  private final SharedBudget.Claim claim;
  private final long requestId;
  private final Runnable resume;
  private @Nullable Future<?> notices;

  /**
   * @param resume runs on the event loop after a wait
   */
  UploadClaim(
      Channel channel,
      SharedBudget budget,
      SharedBudget.Account account,
      FrameHeader frame,
      Runnable resume) {
    this.channel = channel;
    this.budget = budget;
    this.requestId = frame.requestId();
    this.resume = resume;
    this.claim = budget.new Claim(account, bytesOf(frame), this);
  }

  /** What a frame has to claim; 0 for a small one without a payload. */
  static int bytesOf(FrameHeader frame) {
    return frame.payloadBytes()
        + (frame.headerBytes() > SharedBudget.ALLOWANCE_BYTES ? frame.headerBytes() : 0);
  }

  /** Returns whether the payload may be read at once. */
  boolean acquire() {
    if (claim.acquire()) {
      return true;
    }
    notices =
        channel
            .eventLoop()
            .scheduleWithFixedDelay(
                this::reportWaiting,
                SharedBudget.TICK_NANOS,
                SharedBudget.TICK_NANOS,
                TimeUnit.NANOSECONDS);
    return false;
  }

  private void reportWaiting() {
    budget.tick(System.nanoTime());
    if (budget.stalledTicks() <= BUDGET_STALLED_TICKS_MAX) {
      new ProgressNotice(requestId, false).sendOn(channel);
    }
  }

  @Override
  public void granted() {
    try {
      channel
          .eventLoop()
          .execute(
              () -> {
                stopNotices();
                resume.run();
              });
    } catch (RejectedExecutionException e) {
      LOG.debug("the event loop has ended, and the connection with it", e);
    }
  }

  @Override
  public void stalled(long ticks) {
    if (ticks >= SENDER_STALLED_TICKS_MAX
        && budget.isExhausted()
        && channel.config().isAutoRead()) {
      LOG.info(
          "closing the connection of {}: its upload has stalled, and others wait for the memory",
          channel.remoteAddress());
      var _ = channel.close();
    }
  }

  /** More of the frame has arrived. */
  void advance() {
    claim.advance();
  }

  /** The payload is complete; returns what releases its memory, on any thread. */
  Runnable complete(int bytes) {
    claim.fill(bytes);
    return claim::release;
  }

  /** The connection has ended before the payload. */
  void abandon() {
    stopNotices();
    claim.release();
  }

  private void stopNotices() {
    if (notices != null) {
      notices.cancel(false);
    }
  }
}
