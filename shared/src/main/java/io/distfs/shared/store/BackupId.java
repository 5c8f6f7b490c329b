package io.distfs.shared.store;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.time.format.ResolverStyle;
import java.util.HexFormat;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Names a backup by the second in which it began, and a random number. Immutable. */
public record BackupId(long seconds, int salt) implements Comparable<BackupId> {
  private static final Pattern TEXT = Pattern.compile("(\\d{8}T\\d{6}Z)-([0-9a-f]{8})");
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT)
          .withResolverStyle(ResolverStyle.STRICT)
          .withZone(ZoneOffset.UTC);

  /** Reverses {@link #toString}; null for any other text. */
  public static @Nullable BackupId parse(String text) {
    Matcher parts = TEXT.matcher(text);
    try {
      return parts.matches()
          ? new BackupId(
              TIME.parse(parts.group(1), Instant::from).getEpochSecond(),
              HexFormat.fromHexDigits(parts.group(2)))
          : null;
    } catch (DateTimeParseException _) {
      return null;
    }
  }

  @Override
  public int compareTo(BackupId other) {
    return seconds != other.seconds
        ? Long.compare(seconds, other.seconds)
        : Integer.compareUnsigned(salt, other.salt);
  }

  @Override
  public String toString() {
    return TIME.format(Instant.ofEpochSecond(seconds)) + "-" + HexFormat.of().toHexDigits(salt);
  }
}
