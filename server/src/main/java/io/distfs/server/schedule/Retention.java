package io.distfs.server.schedule;

import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.SnapshotInfo;
import io.distfs.shared.setting.SnapshotSchedule;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** Which scheduled snapshots a directory needs, by its {@link KeepPolicy}. Pure. */
final class Retention {
  private final KeepPolicy policy;
  private final Instant now;

  /** Those named after the future are of a clock that was wrong: they stay, and take no slot. */
  private final NavigableMap<Instant, FileName> taken = new TreeMap<>();

  /** For a schedule that is not off, and the names of all the directory's snapshots. */
  Retention(SnapshotSchedule schedule, List<FileName> names, Instant now) {
    this.policy = new KeepPolicy(schedule);
    this.now = now;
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
    return taken.ceilingKey(policy.periodStart(now)) == null;
  }

  /** The snapshots to delete, oldest first. */
  List<FileName> expired() {
    Map<Instant, FileName> expired = new TreeMap<>(taken);
    expired.keySet().removeAll(policy.kept(taken.navigableKeySet()));
    return List.copyOf(expired.values());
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
