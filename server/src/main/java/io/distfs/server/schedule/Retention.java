package io.distfs.server.schedule;

import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.SnapshotInfo;
import io.distfs.shared.setting.SnapshotSchedule;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Which scheduled snapshots a directory needs. It keeps the first snapshot of each of the last N
 * periods <em>that have one</em>, so neither an outage nor a clock jump expires them all. Pure.
 */
final class Retention {
  private final SnapshotSchedule schedule;
  private final Instant now;
  private final List<SnapshotSchedule.Period> periods;

  /** Those named after the future are of a clock that was wrong: they stay, and take no slot. */
  private final NavigableMap<Instant, FileName> taken = new TreeMap<>();

  /** For a schedule that is not off, and the names of all the directory's snapshots. */
  Retention(SnapshotSchedule schedule, List<FileName> names, Instant now) {
    this.schedule = schedule;
    this.now = now;
    this.periods =
        Stream.of(SnapshotSchedule.Period.values())
            .filter(period -> schedule.count(period) > 0)
            .toList();
    for (FileName name : names) {
      timeOf(name).filter(time -> !time.isAfter(now)).ifPresent(time -> taken.put(time, name));
    }
  }

  /** The name of a snapshot taken in that minute. */
  static FileName nameAt(Instant time) {
    return FileName.of(
        SnapshotInfo.SCHEDULED_PREFIX
            + SnapshotInfo.NAME_TIME.format(time.truncatedTo(ChronoUnit.MINUTES)));
  }

  /** Whether the shortest period has no snapshot yet. */
  boolean isDue() {
    return taken.ceilingKey(start(periods.getFirst(), now)) == null;
  }

  /** The snapshots to delete, oldest first. */
  List<FileName> expired() {
    Map<Instant, FileName> expired = new TreeMap<>(taken);
    for (SnapshotSchedule.Period period : periods) {
      NavigableMap<Instant, Instant> firsts = new TreeMap<>();
      taken.keySet().forEach(time -> firsts.putIfAbsent(start(period, time), time));
      firsts.descendingMap().values().stream()
          .limit(schedule.count(period))
          .forEach(expired::remove);
    }
    return List.copyOf(expired.values());
  }

  private static Instant start(SnapshotSchedule.Period period, Instant time) {
    LocalDateTime day = LocalDateTime.ofInstant(time, ZoneOffset.UTC).truncatedTo(ChronoUnit.DAYS);
    return switch (period) {
      case MINUTELY -> time.truncatedTo(ChronoUnit.MINUTES);
      case HOURLY -> time.truncatedTo(ChronoUnit.HOURS);
      case DAILY -> day.toInstant(ZoneOffset.UTC);
      case WEEKLY -> day.with(DayOfWeek.MONDAY).toInstant(ZoneOffset.UTC);
      case MONTHLY -> day.withDayOfMonth(1).toInstant(ZoneOffset.UTC);
    };
  }

  private static Optional<Instant> timeOf(FileName name) {
    if (!SnapshotInfo.isScheduled(name)) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          SnapshotInfo.NAME_TIME.parse(
              name.toString().substring(SnapshotInfo.SCHEDULED_PREFIX.length()), Instant::from));
    } catch (DateTimeParseException _) {
      return Optional.empty();
    }
  }
}
