package io.distfs.backup.schedule;

import io.distfs.server.schedule.KeepPolicy;
import io.distfs.shared.setting.SnapshotSchedule;
import io.distfs.shared.store.BackupId;
import io.distfs.shared.store.BackupNote;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Which scheduled backups a directory needs. Only complete ones take a place in the {@link
 * KeepPolicy}, so no other expires one. Pure.
 */
final class BackupRetention {
  /** Between leaders; also, a backup takes the next second if its own is used. */
  private static final Duration CLOCK_SKEW_MAX = Duration.ofMinutes(1);

  /** In one period, so that a store which damages everything is not filled. */
  private static final int DAMAGED_MAX = 2;

  private final KeepPolicy policy;
  private final Instant now;
  private final List<BackupNote> scheduled;

  /** Those from the future are of a clock that was wrong: they stay, and take no place. */
  private final List<BackupNote> present;

  /** With the notes of the directory's final records in the schedule's store. */
  BackupRetention(SnapshotSchedule keep, List<BackupNote> backups, Instant now) {
    this.policy = new KeepPolicy(keep);
    this.now = now;
    scheduled = backups.stream().filter(note -> note.has(BackupNote.Fact.SCHEDULED)).toList();
    present =
        scheduled.stream().filter(note -> !timeOf(note).isAfter(now.plus(CLOCK_SKEW_MAX))).toList();
  }

  static Instant timeOf(BackupNote note) {
    return Instant.ofEpochSecond(note.id().seconds());
  }

  /**
   * Whether the shortest period needs a backup. A partial one will do, since another would be
   * partial too.
   */
  boolean isDue() {
    List<BackupNote> ofPeriod =
        present.stream()
            .filter(
                note ->
                    note.has(BackupNote.Fact.FINISHED)
                        && !timeOf(note).isBefore(policy.periodStart(now)))
            .toList();
    return ofPeriod.size() < DAMAGED_MAX
        && ofPeriod.stream().allMatch(note -> note.has(BackupNote.Fact.DAMAGED));
  }

  /** When the newest complete one began. */
  Optional<Instant> lastComplete() {
    return present.stream()
        .filter(BackupNote::isComplete)
        .map(BackupRetention::timeOf)
        .max(Comparator.naturalOrder());
  }

  /** A backup is overdue one more period after it was due, or a day if that is less. */
  Duration ageMax() {
    Duration period =
        switch (policy.shortest()) {
          case MINUTELY -> Duration.ofMinutes(1);
          case HOURLY -> Duration.ofHours(1);
          case DAILY -> Duration.ofDays(1);
          case WEEKLY -> Duration.ofDays(7);
          case MONTHLY -> Duration.ofDays(31);
        };
    return period.plus(Collections.min(List.of(period, Duration.ofDays(1))));
  }

  /** The backups to delete, oldest first. */
  List<BackupId> expired() {
    NavigableSet<Instant> complete =
        present.stream()
            .filter(BackupNote::isComplete)
            .map(BackupRetention::timeOf)
            .filter(time -> !time.isAfter(now))
            .collect(Collectors.toCollection(TreeSet::new));
    Set<Instant> kept = policy.kept(complete);
    return scheduled.stream()
        .filter(
            note ->
                note.has(BackupNote.Fact.EXPIRED)
                    || (complete.higher(timeOf(note)) != null && !isKept(note, complete, kept)))
        .map(BackupNote::id)
        .sorted()
        .toList();
  }

  /** Damage may pass, so a damaged or partial backup stays as long as a complete one would. */
  private boolean isKept(BackupNote note, NavigableSet<Instant> complete, Set<Instant> kept) {
    Instant time = timeOf(note);
    if (note.isComplete() || !note.has(BackupNote.Fact.FINISHED)) {
      return note.isComplete() && kept.contains(time);
    }
    NavigableSet<Instant> withIt = new TreeSet<>(complete);
    withIt.add(time);
    return policy.kept(withIt).contains(time);
  }
}
