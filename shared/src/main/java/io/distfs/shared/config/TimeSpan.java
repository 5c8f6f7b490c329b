package io.distfs.shared.config;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Time spans as people write them: {@code 500ms}, {@code 30 s}, {@code 5min}. Stateless. */
public final class TimeSpan {
  private TimeSpan() {}

  /** The span of a text, or null if it is none. */
  public static @Nullable Duration parse(String text) {
    Quantity quantity = Quantity.parse(text);
    if (quantity == null) {
      return null;
    }
    Long unit =
        switch (quantity.unit()) {
          case "ms", "msec", "msecs", "millisecond", "milliseconds" -> 1L;
          case "s", "sec", "secs", "second", "seconds" -> 1000L;
          case "m", "min", "mins", "minute", "minutes" -> 60_000L;
          case "h", "hr", "hrs", "hour", "hours" -> 3_600_000L;
          case "d", "day", "days" -> 86_400_000L;
          case "" -> quantity.number().signum() == 0 ? 1L : null; // 30 of what?
          default -> null;
        };
    Long millis = unit == null ? null : quantity.times(unit);
    return millis == null ? null : Duration.ofMillis(millis);
  }

  /** A span of whole milliseconds in the largest unit that divides it. */
  public static String text(Duration span) {
    long millis = span.toMillis();
    if (millis == 0 || millis % 1000 != 0) {
      return millis + "ms";
    }
    long seconds = millis / 1000;
    if (seconds % 86_400 == 0) {
      return seconds / 86_400 + "d";
    }
    if (seconds % 3600 == 0) {
      return seconds / 3600 + "h";
    }
    return seconds % 60 == 0 ? seconds / 60 + "m" : seconds + "s";
  }

  /** A time for people, rounded to seconds, minutes or hours. */
  public static String about(long seconds) {
    long minutes = Math.round(seconds / 60.0);
    if (seconds < 100) {
      return seconds + " s";
    }
    return minutes < 100 ? minutes + " min" : Math.round(minutes / 60.0) + " h";
  }
}
