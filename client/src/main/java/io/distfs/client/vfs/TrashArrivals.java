package io.distfs.client.vfs;

import io.distfs.client.call.Waiting;
import io.distfs.client.clock.ClientClock;
import io.distfs.client.clock.Deadline;
import io.distfs.shared.fs.FileName;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Holds back a listing of the trash while removals are arriving. An arrival renames the older
 * version of its name, so a program that lists the trash right after {@code rm} would miss the new
 * version, and then not find the one that it has listed. Thread-safe.
 */
final class TrashArrivals {
  static final FileName NAME = FileName.of(".trash");

  /** What has not arrived by then is open somewhere, or part of a very large removal. */
  private static final Duration WAIT_MAX = Duration.ofSeconds(4);

  private static final Duration POLL = Duration.ofMillis(100);

  private final LongSupplier pending;
  private final ClientClock clock;

  /** How many removals have outlasted the last wait. These alone are not waited for again. */
  private volatile long overdue;

  /** The supplier counts the removals of all mounts that have not arrived. */
  TrashArrivals(LongSupplier pending, ClientClock clock) {
    this.pending = pending;
    this.clock = clock;
  }

  /** This mount removes something, which the count cannot tell from an overdue removal. */
  void expect() {
    overdue = 0;
  }

  void await() {
    long left = pending.getAsLong();
    if (left == overdue) {
      return;
    }
    Deadline end = Deadline.in(clock, WAIT_MAX);
    while (left > 0 && !end.passed()) {
      Waiting.pause(POLL);
      left = pending.getAsLong();
    }
    overdue = left;
  }
}
