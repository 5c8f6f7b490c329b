package io.distfs.mount.monitor;

import io.distfs.shared.inspect.SlowCall;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the latest slow calls, and logs a bounded number of them. Thread-safe. */
final class SlowCallLog {
  private static final Logger LOG = LoggerFactory.getLogger(SlowCallLog.class);
  static final int KEPT_MAX = 256;

  /** In an outage every call is slow, and must not fill the disk. */
  private static final int LINES_PER_MINUTE = 20;

  private final Deque<SlowCall> recent = new ArrayDeque<>();
  private long minuteBeganNanos = System.nanoTime();
  private int inThisMinute;

  void add(SlowCall call) {
    int number = keep(call);
    if (number <= LINES_PER_MINUTE) {
      LOG.info(
          "slow call: {} of inode {} by {} took {} ms, waiting for {}{}{}",
          call.op(),
          call.inode(),
          call.caller(),
          call.millis(),
          call.reason().phrase(),
          call.leaseHolder() == null ? "" : " held by " + call.leaseHolder(),
          number == LINES_PER_MINUTE ? "; distfs why shows the rest of this minute" : "");
    }
  }

  private synchronized int keep(SlowCall call) {
    recent.addFirst(call);
    if (recent.size() > KEPT_MAX) {
      recent.removeLast();
    }
    if (System.nanoTime() - minuteBeganNanos >= TimeUnit.MINUTES.toNanos(1)) {
      minuteBeganNanos = System.nanoTime();
      inThisMinute = 0;
    }
    return ++inThisMinute;
  }

  synchronized List<SlowCall> latestFirst() {
    return List.copyOf(recent);
  }
}
