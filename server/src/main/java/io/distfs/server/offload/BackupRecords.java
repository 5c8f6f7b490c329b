package io.distfs.server.offload;

import io.distfs.rules.row.BackupTable;
import io.distfs.rules.row.SessionIdentity;
import io.distfs.server.leader.LeaderContext;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.inspect.Printable;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.StoreChange;
import io.distfs.shared.store.BackupNote;
import io.distfs.shared.store.BackupRecord;
import io.distfs.shared.store.BackupState;
import io.distfs.shared.store.Store;
import java.util.List;
import java.util.Optional;

/** Serves {@code BACKUP_STATE} and {@code BACKUP_NOTES} on the leader. Thread-safe; blocks. */
public record BackupRecords(StoreContext context) {
  /** Commits the change or, without one, returns the state. */
  public Optional<BackupState> serve(Optional<StoreChange.OfBackups> request) {
    LeaderContext cluster = current();
    if (request.isEmpty()) {
      return Optional.of(cluster.read(state -> new BackupTable(state).state()));
    }
    StoreChange.OfBackups change = request.get();
    Errno errno = cluster.await(cluster.commands().propose(new Mutation.Storage(change))).errno();
    if (errno == Errno.OK) {
      return Optional.empty();
    }
    if (change instanceof StoreChange.LockBackups lock) {
      requireUnlocked(lock.store());
    }
    throw new FsException(
        errno,
        switch (errno) {
          case ENOLCK -> "this command lost its lock while it was paused or partitioned; repeat it";
          case ENOSPC ->
              "the cluster has " + BackupRecord.COUNT_MAX + " backups; delete some first";
          default -> "the stores have changed meanwhile (" + errno + "); see 'distfs stores'";
        });
  }

  /** One for each record. */
  public List<BackupNote> notes() {
    return current().read(state -> new BackupTable(state).notes());
  }

  private LeaderContext current() {
    LeaderContext cluster = context.cluster();
    boolean _ = cluster.await(cluster.raft().readBarrier().thenApply(_ -> true));
    return cluster;
  }

  /** EBUSY names the holder; ENODEV. */
  public void requireUnlocked(StorageClass.InStore id) {
    Store store = context.table(table -> table.require(id)).store();
    Optional<SessionIdentity> holder =
        context.cluster().read(state -> Optional.ofNullable(new BackupTable(state).holder(store)));
    if (holder.isPresent()) {
      throw new FsException(
          Errno.EBUSY,
          "store %s is locked by session %s (%s), until that command ends or, if it was killed, its session times out"
              .formatted(id.name(), holder.get().session(), Printable.of(holder.get().client())));
    }
  }
}
