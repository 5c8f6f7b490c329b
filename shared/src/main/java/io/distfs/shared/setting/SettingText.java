package io.distfs.shared.setting;

import io.distfs.shared.config.ByteSize;
import io.distfs.shared.config.TimeSpan;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.setting.SnapshotSchedule.Period;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Settings as people type and read them. Parsers throw EINVAL with what is accepted. Stateless. */
public final class SettingText {
  private static final List<String> CODECS = List.of("off", "zstd", "lz4");
  private static final Pattern NUMBER = Pattern.compile("\\d{1,18}");
  private static final long INVALID = -2;

  private SettingText() {}

  /** The setting with this name. */
  public static Setting parseKey(String key) {
    for (Setting setting : Setting.values()) {
      if (setting.key().equalsIgnoreCase(key.strip())) {
        return setting;
      }
    }
    String keys = Stream.of(Setting.values()).map(Setting::key).collect(Collectors.joining(", "));
    throw new FsException(Errno.EINVAL, "unknown key '%s'; the keys are %s".formatted(key, keys));
  }

  /** Reads words of the form KEY=VALUE. */
  public static Map<Setting, Long> parseAssignments(List<String> words) {
    Map<Setting, Long> values = new EnumMap<>(Setting.class);
    for (String word : words) {
      String[] parts = word.split("=", 2);
      if (parts.length < 2) {
        throw new FsException(Errno.EINVAL, "'" + word + "' is not of the form KEY=VALUE");
      }
      Setting setting = parseKey(parts[0]);
      if (values.put(setting, parse(setting, parts[1])) != null) {
        throw new FsException(Errno.EINVAL, setting.key() + " is given twice");
      }
    }
    return values;
  }

  /** A value, or {@link Setting#INHERIT}. A zero is refused: it could mean none or unlimited. */
  public static long parse(Setting setting, String text) {
    String word = text.strip().toLowerCase(Locale.ROOT);
    boolean canBeOff = setting != Setting.CLASS_AFTER && setting != Setting.BACKUP_KEEP;
    if ((canBeOff && word.equals("off")) || word.equals("inherit")) {
      return word.equals("off") ? Setting.OFF : Setting.INHERIT;
    }
    long value =
        switch (setting) {
          case COMPRESSION -> CODECS.indexOf(word.equals("on") ? "zstd" : word);
          case DEDUP, PACK -> word.equals("on") ? 1 : INVALID;
          case SNAPSHOTS, BACKUP_KEEP -> parseSchedule(word);
          case BACKUP ->
              Optional.ofNullable(StorageClass.parse(word.replaceFirst("^(s3:)?", "s3:")))
                  .map(StorageClass::number)
                  .orElse(INVALID);
          case BACKUP_EXCLUDE -> word.equals("nodump") ? 1 : INVALID;
          case CLASS ->
              Optional.ofNullable(StorageClass.parse(word))
                  .map(StorageClass::number)
                  .orElse(INVALID);
          case QUOTA, QUOTA_SOFT -> Objects.requireNonNullElse(ByteSize.parse(word), INVALID);
          case QUOTA_FILES, QUOTA_FILES_SOFT -> number(word);
          case QUOTA_GRACE, CLASS_AFTER -> seconds(word);
          case TRASH -> number(word.replaceFirst(" *(d|days?)$", ""));
        };
    if ((value == Setting.OFF && setting != Setting.CLASS) || !setting.accepts(value)) {
      throw new FsException(
          Errno.EINVAL,
          "invalid value '%s' for %s; use %sinherit or %s"
              .formatted(text, setting.key(), canBeOff ? "off, " : "", expected(setting)));
    }
    return value;
  }

  private static String expected(Setting setting) {
    return switch (setting) {
      case COMPRESSION -> "one of zstd, lz4 and on";
      case DEDUP, PACK -> "on";
      case BACKUP -> "the name of a store; see 'distfs stores'";
      case BACKUP_EXCLUDE -> "nodump";
      case SNAPSHOTS, BACKUP_KEEP ->
          "any of minutely:N,hourly:N,daily:N,weekly:N,monthly:N with N from 1 to "
              + SnapshotSchedule.COUNT_MAX;
      case QUOTA_GRACE -> "a time of at least 1s, such as 12h or 7d";
      case CLASS_AFTER -> "a time from 1s to 3650d";
      case CLASS -> "one of replicas, s3:STORE and ec:K+M, with K from 2 to 16 and M from 1 to 4";
      case QUOTA, QUOTA_SOFT -> "a size above 0, such as 100GiB";
      case QUOTA_FILES, QUOTA_FILES_SOFT -> "a count above 0, such as 1000000";
      case TRASH -> "1 to 36500 days, such as 7d";
    };
  }

  private static long number(String word) {
    return NUMBER.matcher(word).matches() ? Long.parseLong(word) : INVALID;
  }

  private static long seconds(String word) {
    Duration span = TimeSpan.parse(word);
    return span == null ? INVALID : span.toSeconds();
  }

  private static long parseSchedule(String word) {
    SnapshotSchedule schedule = new SnapshotSchedule(Setting.OFF);
    for (String item : word.split(" *, *", -1)) {
      String[] parts = item.split(" *: *", 2);
      long count = parts.length == 2 ? number(parts[1]) : INVALID;
      Period period =
          Stream.of(Period.values())
              .filter(each -> each.key().equals(parts[0]))
              .findAny()
              .orElse(null);
      if (period == null
          || schedule.count(period) > 0
          || count < 1
          || count > SnapshotSchedule.COUNT_MAX) {
        return INVALID;
      }
      schedule = schedule.with(period, (int) count);
    }
    return schedule.packed();
  }

  /** The text that {@link #parse} reads as this value. Sizes are in bytes. */
  public static String format(Setting setting, long value) {
    if (value == Setting.OFF && setting == Setting.BACKUP_KEEP) {
      return format(SnapshotSchedule.BACKUP_DEFAULT);
    }
    if (value == Setting.OFF && setting != Setting.CLASS) {
      return setting == Setting.CLASS_AFTER
          ? TimeSpan.text(Duration.ofSeconds(Setting.CLASS_AFTER_SECONDS_DEFAULT))
          : "off";
    }
    return switch (setting) {
      case COMPRESSION -> CODECS.get((int) value);
      case DEDUP, PACK -> "on";
      case SNAPSHOTS, BACKUP_KEEP -> format(new SnapshotSchedule(value));
      case BACKUP -> StorageClass.store(value).name();
      case BACKUP_EXCLUDE -> "nodump";
      case QUOTA, QUOTA_FILES, QUOTA_SOFT, QUOTA_FILES_SOFT -> Long.toString(value);
      case QUOTA_GRACE, CLASS_AFTER -> TimeSpan.text(Duration.ofSeconds(value));
      case CLASS -> StorageClass.of(value).toString();
      case TRASH -> value + "d";
    };
  }

  private static String format(SnapshotSchedule schedule) {
    return Stream.of(Period.values())
        .filter(period -> schedule.count(period) > 0)
        .map(period -> period.key() + ":" + schedule.count(period))
        .collect(Collectors.joining(","));
  }
}
