package io.distfs.shared.fs;

import io.distfs.shared.Supported;
import java.time.LocalDate;

/**
 * Point in time as {@code struct timespec}: seconds since the epoch and 0..999,999,999 nanoseconds.
 */
@Supported
public record Timestamp(long seconds, int nanos) implements Comparable<Timestamp> {
  private static final int NANOS_PER_SECOND = 1_000_000_000;

  /** The epoch. */
  public static final Timestamp EPOCH = new Timestamp(0, 0);

  public Timestamp {
    if (nanos < 0 || nanos >= NANOS_PER_SECOND) {
      throw new IllegalArgumentException("nanoseconds out of range: " + nanos);
    }
  }

  /** The time that many nanoseconds after (or, negative, before) the epoch. */
  public static Timestamp ofEpochNanos(long nanos) {
    return new Timestamp(
        Math.floorDiv(nanos, NANOS_PER_SECOND), Math.floorMod(nanos, NANOS_PER_SECOND));
  }

  /** The next representable point in time. */
  public Timestamp plusOneNano() {
    return nanos == NANOS_PER_SECOND - 1
        ? new Timestamp(seconds + 1, 0)
        : new Timestamp(seconds, nanos + 1);
  }

  /** That many seconds later. */
  public Timestamp plusSeconds(long later) {
    return new Timestamp(seconds + later, nanos);
  }

  /** The later of the two. */
  public static Timestamp max(Timestamp one, Timestamp other) {
    return one.compareTo(other) >= 0 ? one : other;
  }

  @Override
  public int compareTo(Timestamp other) {
    int bySeconds = Long.compare(seconds, other.seconds);
    return bySeconds != 0 ? bySeconds : Integer.compare(nanos, other.nanos);
  }

  /** A day since the epoch as an ISO 8601 date, such as 2026-12-23. */
  public static String dateOf(long epochDay) {
    return LocalDate.ofEpochDay(epochDay).toString();
  }
}
