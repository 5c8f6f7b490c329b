package io.distfs.server.metadata;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/** Counts steps of work, so that waiting clients can tell a busy server from a hung one. */
final class ProgressCount {
  private final AtomicLong steps = new AtomicLong();

  /** Thread-safe. */
  void advance() {
    steps.incrementAndGet();
  }

  /** A condition that holds if there was a step since it was last tested. */
  BooleanSupplier watch() {
    AtomicLong seen = new AtomicLong(steps.get());
    return () -> {
      long now = steps.get();
      return seen.getAndSet(now) != now;
    };
  }
}
