package io.distfs.cli.view;

import io.distfs.shared.config.ByteSize;
import io.distfs.shared.config.TimeSpan;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/** Sizes and counts as people read them. */
public final class Units {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm", Locale.ROOT);
  private static final DateTimeFormatter TIME_TO_THE_SECOND =
      DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss", Locale.ROOT);

  private Units() {}

  /** A size in the largest binary unit that keeps at least one digit before the point. */
  public static String bytes(long bytes) {
    return ByteSize.about(bytes);
  }

  /** A count with thousands separated by commas. */
  public static String count(long count) {
    return String.format(Locale.ROOT, "%,d", count);
  }

  /** About how long something will take. */
  public static String duration(long seconds) {
    return TimeSpan.about(seconds);
  }

  /** A point in time, to the minute. */
  public static String time(long epochSeconds, ZoneId zone) {
    return TIME.format(Instant.ofEpochSecond(epochSeconds).atZone(zone));
  }

  /** As {@link #time}, for the entries of a log. */
  static String timeToTheSecond(long epochSeconds, ZoneId zone) {
    return TIME_TO_THE_SECOND.format(Instant.ofEpochSecond(epochSeconds).atZone(zone));
  }

  /** An age in the unit that fits. */
  public static String age(long millis) {
    return millis < 10_000
        ? String.format(Locale.ROOT, "%.1f s", millis / 1000.0)
        : millis / 1000 + " s";
  }
}
