package io.distfs.server.dashboard;

import io.distfs.shared.metrics.Timer;

/** The mean of a timer's durations from one look to the next. Not thread-safe. */
final class MeanTime {
  private static final double MICROS_PER_SECOND = 1e6;

  private long count;
  private double seconds;

  /** -1 if nothing was timed since the last call. */
  long micros(Timer timer) {
    long finished = timer.count() - count;
    double spent = timer.seconds() - seconds;
    count += finished;
    seconds += spent;
    return finished == 0 ? -1 : Math.round(MICROS_PER_SECOND * spent / finished);
  }
}
