package io.distfs.server.schedule;

import io.distfs.shared.setting.SnapshotSchedule;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * What a schedule keeps: the first of each of the last N periods <em>that have one</em>, so neither
 * an outage nor a clock jump expires everything. Pure.
 */
public record KeepPolicy(SnapshotSchedule schedule) {
  /** For a schedule that is not off. */
  public SnapshotSchedule.Period shortest() {
    return periods().getFirst();
  }

  /** When the shortest period that holds this time began. */
  public Instant periodStart(Instant time) {
    return start(shortest(), time);
  }

  /** Those of the times that stay. */
  public Set<Instant> kept(SortedSet<Instant> times) {
    Set<Instant> kept = new HashSet<>();
    for (SnapshotSchedule.Period period : periods()) {
      NavigableMap<Instant, Instant> firsts = new TreeMap<>();
      times.forEach(time -> firsts.putIfAbsent(start(period, time), time));
      firsts.descendingMap().values().stream().limit(schedule.count(period)).forEach(kept::add);
    }
    return kept;
  }

  private List<SnapshotSchedule.Period> periods() {
    return Stream.of(SnapshotSchedule.Period.values())
        .filter(period -> schedule.count(period) > 0)
        .toList();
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
}
