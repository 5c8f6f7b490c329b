package io.distfs.shared.transport;

import java.util.concurrent.TimeUnit;

/**
 * Detects that a connection is limited by its link: a frame that was outstanding at one progress
 * report is still in transit at the next. Confined to the event loop, but for {@link #isPresent}.
 */
final class Backlog {
  private static final long MEMORY_NANOS = TimeUnit.SECONDS.toNanos(3);
  private static final long SLOW_WRITE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  private final LinkMonitor link;
  private long lastIdAtSend;
  private long lastIdAtReceive;
  private volatile long seenNanos = System.nanoTime() - MEMORY_NANOS;

  Backlog(LinkMonitor link) {
    this.link = link;
  }

  /** The server is receiving a request, while {@code lastId} is the newest. */
  void sending(long requestId, long lastId) {
    if (requestId <= lastIdAtSend) {
      seenOutbound();
    }
    lastIdAtSend = lastId;
  }

  /** The socket has taken a large request after this long. */
  void writtenAfter(long nanos) {
    if (nanos > SLOW_WRITE_NANOS) {
      seenOutbound();
    }
  }

  /** A response is arriving, while {@code lastId} is the newest request. */
  void receiving(long requestId, long lastId) {
    if (requestId <= lastIdAtReceive) {
      seenNanos = System.nanoTime();
    }
    lastIdAtReceive = lastId;
  }

  private void seenOutbound() {
    seenNanos = System.nanoTime();
    link.backlogMoved(seenNanos);
  }

  /** Whether a small message would probably wait behind large ones. False on a stalled link. */
  boolean isPresent() {
    return System.nanoTime() - seenNanos < MEMORY_NANOS;
  }
}
