package io.distfs.backup.schedule;

import io.distfs.rules.query.StoredExtents;
import io.distfs.rules.row.BackupTable;
import io.distfs.rules.row.MetaStore;
import io.distfs.rules.row.StoreRecord;
import io.distfs.rules.row.StoreTable;
import io.distfs.rules.row.StoredSettings;
import io.distfs.server.leader.LeaderContext;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.setting.SettingsOwner;
import io.distfs.shared.setting.SnapshotSchedule;
import io.distfs.shared.store.BackupId;
import io.distfs.shared.store.BackupNote;
import io.distfs.shared.store.BackupRecord;
import io.distfs.shared.store.Store;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/** The schedules and the backups of the cluster, as of one log entry. Immutable. */
record Overview(List<Store> stores, List<Schedule> schedules, List<Backup> backups) {
  static final Overview EMPTY = new Overview(List.of(), List.of(), List.of());

  /** The settings of a directory. The path is printable. */
  record Schedule(
      InodeId directory,
      String path,
      StorageClass.InStore store,
      SnapshotSchedule keep,
      boolean excludesNoDump) {}

  /** A final record with its note. The path is empty unless a message needs it. */
  record Backup(BackupRecord record, BackupNote note, String path) {}

  static Overview read(LeaderContext cluster) {
    try (MetaStore.Snapshot state = cluster.state().snapshot()) {
      List<Store> stores = new StoreTable(state).all().stream().map(StoreRecord::store).toList();
      if (stores.isEmpty()) {
        return EMPTY;
      }
      BackupTable table = new BackupTable(state);
      Map<InodeId, String> paths = new HashMap<>();
      Function<InodeId, String> pathOf =
          directory -> paths.computeIfAbsent(directory, new StoredExtents(state)::path);
      List<Schedule> schedules = new ArrayList<>();
      table
          .schedules()
          .forEach(
              (directory, store) -> {
                Map<Setting, Long> own = new StoredSettings(state).own(SettingsOwner.of(directory));
                schedules.add(
                    new Schedule(
                        directory,
                        pathOf.apply(directory),
                        store,
                        new SnapshotSchedule(
                            own.getOrDefault(
                                Setting.BACKUP_KEEP, SnapshotSchedule.BACKUP_DEFAULT.packed())),
                        own.containsKey(Setting.BACKUP_EXCLUDE)));
              });
      return new Overview(
          stores,
          List.copyOf(schedules),
          table.state().records().stream()
              .filter(BackupRecord::isFinal)
              .map(
                  record -> {
                    BackupNote note = table.note(record.id());
                    return new Backup(
                        record,
                        note,
                        note.has(BackupNote.Fact.DAMAGED) || note.has(BackupNote.Fact.PARTIAL)
                            ? pathOf.apply(record.directory())
                            : "");
                  })
              .toList());
    }
  }

  List<Backup> in(StorageClass.InStore store) {
    return backups.stream().filter(backup -> backup.record.store().equals(store)).toList();
  }

  List<Schedule> schedulesOf(StorageClass.InStore store) {
    return schedules.stream().filter(schedule -> schedule.store.equals(store)).toList();
  }

  List<BackupNote> notesOf(Schedule schedule) {
    return in(schedule.store).stream()
        .filter(backup -> backup.record.directory().equals(schedule.directory))
        .map(Backup::note)
        .toList();
  }

  BackupRetention retention(Schedule schedule, Instant now) {
    return new BackupRetention(schedule.keep, notesOf(schedule), now);
  }

  /** What the schedules of a store no longer keep. */
  List<BackupId> expired(StorageClass.InStore store, Instant now) {
    return Stream.concat(
            schedulesOf(store).stream()
                .flatMap(schedule -> retention(schedule, now).expired().stream()),
            in(store).stream()
                .map(Backup::note)
                .filter(note -> note.has(BackupNote.Fact.EXPIRED))
                .map(BackupNote::id))
        .distinct()
        .toList();
  }

  /**
   * Whether a backup of the store has gone unchecked for a period, by a clock that may have jumped
   * either way.
   */
  boolean isCheckDue(StorageClass.InStore store, Duration period, Instant now) {
    return in(store).stream()
        .map(Backup::note)
        .filter(note -> !note.has(BackupNote.Fact.EXPIRED) && !note.isAttempt())
        .map(note -> note.checkedSeconds() == 0 ? note.id().seconds() : note.checkedSeconds())
        .anyMatch(seconds -> Math.abs(now.getEpochSecond() - seconds) >= period.toSeconds());
  }
}
