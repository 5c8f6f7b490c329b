package io.distfs.integration.simulation;

import java.io.PrintStream;
import org.jspecify.annotations.Nullable;

/** The hash over all events of a run, by which two runs are compared. */
final class Trace {
  private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

  private final @Nullable PrintStream events;
  private long hash;

  /** Prints each event, unless the stream is null. */
  Trace(@Nullable PrintStream events) {
    this.events = events;
  }

  void add(long nanos, String event, long detail) {
    hash = Long.rotateLeft((hash ^ nanos) * MULTIPLIER, 29) + event.hashCode();
    hash = Long.rotateLeft((hash ^ detail) * MULTIPLIER, 29);
    if (events != null) {
      events.println(nanos + " " + event + " " + detail);
    }
  }

  long hash() {
    return hash;
  }
}
