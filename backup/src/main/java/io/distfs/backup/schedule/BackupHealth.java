package io.distfs.backup.schedule;

import io.distfs.shared.health.Health;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.maintenance.Activity;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.store.BackupNote;
import io.distfs.shared.store.BackupRecord;
import io.distfs.shared.store.Store;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Words what is overdue, damaged or failing, as activities of the leader. Thread-safe. */
final class BackupHealth {
  /** Of each kind: a response has room for few activities. */
  private static final int FINDINGS_MAX = 8;

  private static final Duration ABANDONED_MAX = Duration.ofDays(7);

  private final Setbacks setbacks;

  /** When this leader first saw each schedule without a complete backup. */
  private final Map<InodeId, Long> waitingSinceNanos = new ConcurrentHashMap<>();

  BackupHealth(Setbacks setbacks) {
    this.setbacks = setbacks;
  }

  List<Activity> findings(Overview overview, Instant now) {
    waitingSinceNanos
        .keySet()
        .retainAll(
            overview.schedules().stream()
                .map(Overview.Schedule::directory)
                .collect(Collectors.toSet()));
    Stream<String> overdue =
        Stream.concat(
            overview.schedules().stream()
                .flatMap(schedule -> overdue(overview, schedule, now).stream()),
            abandoned(overview, now));
    Stream<String> failing =
        overview.stores().stream()
            .map(Store::id)
            .flatMap(store -> Stream.of(Setbacks.Chore.pruning(store), Setbacks.Chore.check(store)))
            .flatMap(chore -> setbacks.lasting(chore).stream());
    return Stream.of(
            activities(Health.BACKUP_OVERDUE, overdue, false),
            activities(Health.BACKUP_DAMAGED, damaged(overview), false),
            activities("backups", failing, true))
        .flatMap(List::stream)
        .toList();
  }

  private static List<Activity> activities(
      String name, Stream<String> messages, boolean isProblem) {
    List<String> all = messages.collect(Collectors.toCollection(ArrayList::new));
    if (all.size() > FINDINGS_MAX) {
      all.set(
          FINDINGS_MAX - 1,
          all.get(FINDINGS_MAX - 1)
              + "; and "
              + (all.size() - FINDINGS_MAX)
              + " more findings about backups");
    }
    return all.stream()
        .limit(FINDINGS_MAX)
        .map(message -> new Activity(name, message, 0, -1, isProblem))
        .toList();
  }

  private Optional<String> overdue(Overview overview, Overview.Schedule schedule, Instant now) {
    BackupRetention retention = overview.retention(schedule, now);
    Optional<Instant> last = retention.lastComplete();
    long nowNanos = Scheduler.current().nanos();
    if (last.isPresent()) {
      waitingSinceNanos.remove(schedule.directory());
    }
    Duration age =
        last.map(time -> Duration.between(time, now))
            .orElseGet(
                () ->
                    Duration.ofNanos(
                        nowNanos
                            - waitingSinceNanos.computeIfAbsent(
                                schedule.directory(), _ -> nowNanos)));
    Optional<String> cause = setbacks.lasting(Setbacks.Chore.backup(schedule));
    if (cause.isEmpty() && age.compareTo(retention.ageMax()) <= 0) {
      return Optional.empty();
    }
    return Optional.of(
        "%s has no complete scheduled backup in store %s %s%s"
            .formatted(
                schedule.path(),
                schedule.store().name(),
                last.map(time -> "since " + time).orElse("yet"),
                cause.map(text -> "; " + text).orElse("")));
  }

  private static Stream<String> abandoned(Overview overview, Instant now) {
    return overview.backups().stream()
        .map(Overview.Backup::note)
        .filter(
            note ->
                note.abandonedSeconds() != 0
                    && Math.abs(now.getEpochSecond() - note.abandonedSeconds())
                        < ABANDONED_MAX.toSeconds())
        .map(
            note ->
                "the directory of backup "
                    + note.id()
                    + " was removed, which ended its schedule; set one on its successor");
  }

  /**
   * Each damaged backup, and each partial one that is its directory's newest. The newest come
   * first.
   */
  private static Stream<String> damaged(Overview overview) {
    List<String> messages = new ArrayList<>();
    Set<List<Object>> hasNewer = new HashSet<>();
    for (Overview.Backup backup : overview.backups().reversed()) {
      BackupNote note = backup.note();
      BackupRecord record = backup.record();
      boolean isNewest =
          note.has(BackupNote.Fact.FINISHED)
              && hasNewer.add(List.of(record.store(), record.directory()));
      boolean isDamaged = note.has(BackupNote.Fact.DAMAGED);
      if (!note.has(BackupNote.Fact.EXPIRED)
          && (isDamaged || (isNewest && note.has(BackupNote.Fact.PARTIAL)))) {
        messages.add(
            "backup %s of %s in store %s %s"
                .formatted(
                    note.id(),
                    backup.path(),
                    record.store().name(),
                    isDamaged
                        ? "has missing or damaged objects"
                        : "lacks files that could not be read"));
      }
    }
    return messages.stream();
  }

  void reset() {
    waitingSinceNanos.clear();
  }
}
