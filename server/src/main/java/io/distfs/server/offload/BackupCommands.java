package io.distfs.server.offload;

import io.distfs.rules.row.BackupTable;
import io.distfs.rules.row.StoredSettings;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.inspect.Printable;
import io.distfs.shared.maintenance.JobProgress;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Result;
import io.distfs.shared.message.StoreChange;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.setting.SettingText;
import io.distfs.shared.setting.SettingsOwner;
import io.distfs.shared.store.BackupId;
import io.distfs.shared.store.StoreRequest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The parts of {@code distfs stores} and {@code distfs set} that concern backups, on the leader.
 * Thread-safe; blocks.
 */
public record BackupCommands(StoreContext context, Optional<BackupAgent> agent) {
  /** Of the damaged ones in a message. */
  private static final int NAMED_MAX = 3;

  String schedule(StoreRequest.Schedule request) {

    if (StorageClass.find(request.values().getOrDefault(Setting.BACKUP, Setting.OFF))
        instanceof StorageClass.InStore store) {
      requireUsable(store);
    }
    SettingsOwner owner = SettingsOwner.of(request.directory());
    Result _ =
        context
            .cluster()
            .commit(
                new Mutation.Storage(
                    new StoreChange.ScheduleBackups(
                        new Mutation.ChangeSettings(owner, request.values()))),
                errno ->
                    new FsException(
                        errno,
                        "cannot change the schedule ("
                            + errno.words()
                            + "); give an existing directory outside snapshots"));
    Map<Setting, Long> now = context.cluster().read(state -> new StoredSettings(state).own(owner));
    Long store = now.get(Setting.BACKUP);
    return store == null
        ? "The directory has no scheduled backups. Those that exist stay; backup=STORE begins a schedule."
        : "Backing up to store %s, and keeping %s. 'distfs status' shows a running backup."
            .formatted(
                StorageClass.store(store).name(),
                SettingText.format(
                    Setting.BACKUP_KEEP, now.getOrDefault(Setting.BACKUP_KEEP, Setting.OFF)));
  }

  private void requireUsable(StorageClass.InStore store) {
    if (context.table(table -> table.require(store)).store().access().options().isReadOnly()) {
      throw new FsException(
          Errno.EROFS, "store " + store.name() + " was added with --read-only; use another");
    }
    context.cluster().read(state -> new BackupTable(state).state()).requireKeyShown();
  }

  /** Adds the check of a store's backups to the result of its scrub. */
  JobProgress scrub(StorageClass.InStore store, boolean reads, JobProgress ofBlocks) {
    if (count(store) == 0) {
      return ofBlocks;
    }
    BackupAgent.Checked checked = requireAgent().check(store, reads);
    List<BackupId> damaged = checked.damaged();
    String detail =
        "%s; %d backups checked, %d damaged"
            .formatted(ofBlocks.detail(), checked.backups(), damaged.size());
    JobProgress counted =
        ofBlocks.with("backups", checked.backups()).with("backupsDamaged", damaged.size());
    return damaged.isEmpty()
        ? counted.as(ofBlocks.state(), detail)
        : counted.as(
            JobProgress.State.FAILED,
            detail
                + damaged.stream()
                    .limit(NAMED_MAX)
                    .map(BackupId::toString)
                    .collect(
                        Collectors.joining(", ", " (", damaged.size() > NAMED_MAX ? ", ...)" : ")"))
                + "; 'distfs backup verify' names their files");
  }

  /** The intact backups of a store that this way to its bucket lacks. */
  int countMissing(Bucket bucket) {
    return count(bucket.store().id()) == 0 ? 0 : requireAgent().countMissing(bucket);
  }

  /** EBUSY while a command or a schedule uses the store. */
  void requireUnused(StorageClass.InStore store) {
    context
        .cluster()
        .read(state -> new BackupTable(state).schedules())
        .forEach(
            (directory, target) -> {
              if (target.equals(store)) {
                throw new FsException(
                    Errno.EBUSY,
                    "store %s gets the backups of %s; set backup=off there first"
                        .formatted(
                            store.name(),
                            Printable.of(
                                context
                                    .cluster()
                                    .<String>extents(extents -> extents.path(directory)))));
              }
            });
    new BackupRecords(context).requireUnlocked(store);
  }

  /** The backups of this cluster in a store, without unfinished attempts. */
  long count(StorageClass.InStore store) {
    return context.cluster().read(state -> new BackupTable(state).state()).finalIn(store).size();
  }

  private BackupAgent requireAgent() {
    return agent.orElseThrow(
        () ->
            new FsException(
                Errno.EOPNOTSUPP, "this server cannot check backups; reinstall DistFS"));
  }
}
