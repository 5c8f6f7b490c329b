package io.distfs.rules.apply;

import io.distfs.rules.row.DeferredCut;
import io.distfs.rules.row.Inode;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.LinkIndex;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.MetaTransaction;
import io.distfs.rules.row.Refusal;
import io.distfs.rules.row.SnapshotCounters;
import io.distfs.rules.row.SnapshotRecord;
import io.distfs.rules.row.SnapshotTable;
import io.distfs.rules.row.UnflushedMounts;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.SnapshotInfo;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.id.SnapshotIds;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Result;

/**
 * Takes and deletes snapshots. Either writes a few rows, whatever the size of the tree. Stateless.
 */
final class SnapshotRule {
  private SnapshotRule() {}

  static Result take(Transition transition, SessionId taker, Mutation.TakeSnapshot take) {
    MetaTransaction transaction = transition.transaction();
    Inode directory = transition.directory(take.directory());
    Refusal.when(directory.nlink == 0, Errno.ESTALE);
    FileName name = take.name();
    boolean byLeader = taker.equals(SessionId.SYSTEM);
    Refusal.when(
        name == null ? byLeader : SnapshotInfo.isScheduled(name) && !byLeader, Errno.EINVAL);
    if (name != null) {
      Refusal.when(SnapshotTable.named(transaction, directory.id, name) != null, Errno.EEXIST);
      Refusal.when(
          transition.records().dentry(directory.id, SnapshotInfo.DIRECTORY_NAME) != null,
          Errno.ENOTEMPTY);
    }
    SnapshotCounters counters = SnapshotCounters.read(transaction);
    int countMax =
        transition.scope().scope() == null ? SnapshotInfo.COUNT_MAX : SnapshotInfo.SCOPED_COUNT_MAX;
    Refusal.when(counters.stored() >= countMax, Errno.EMLINK);
    Refusal.when(transition.counters().nextInode > SnapshotIds.INODE_MAX, Errno.ERANGE);
    Refusal.when(!LinkIndex.isComplete(transaction), Errno.EBUSY);
    Refusal.when(mustWait(transition, take), Errno.EAGAIN);
    long number = counters.newest() + 1;
    while (SnapshotIds.slot(number) == 0
        || SnapshotTable.inSlot(transaction, SnapshotIds.slot(number)) != null) {
      number++;
    }
    SnapshotTable.add(
        transaction,
        new SnapshotRecord(number, directory.id, transition.now(), 0, false, taker, name));
    if (name != null && !take.unflushed().isEmpty()) {
      Refusal.when(transition.level() < Level.SCALE, Errno.EOPNOTSUPP);
      UnflushedMounts.put(transaction, number, take.unflushed());
    }
    counters.taken(number).write(transaction);
    return new Result.Granted(number, 1);
  }

  /** Whether this is a snapshot that has to wait for {@link DeferredCuts}. */
  static boolean mustWait(Transition transition, Mutation mutation) {
    return mutation instanceof Mutation.TakeSnapshot
        && DeferredCut.count(transition.transaction()) > 0;
  }

  static Result delete(Transition transition, Mutation.DeleteSnapshot delete) {
    InodeId directory = transition.directory(delete.directory()).id;
    SnapshotRecord snapshot =
        SnapshotTable.named(transition.transaction(), directory, delete.name());
    if (snapshot == null) {
      throw new Refusal(Errno.ENOENT);
    }
    hide(transition.transaction(), snapshot);
    return new Result.Granted(snapshot.number(), 1);
  }

  /** Deletes the temporary snapshots of a session that ends. */
  static void endSession(MetaTransaction transaction, SessionId session) {
    if (SnapshotCounters.read(transaction).live() > 0) {
      SnapshotTable.temporaryOf(transaction, session)
          .forEach(snapshot -> hide(transaction, snapshot));
    }
  }

  /**
   * ENOTEMPTY if a directory has snapshots. From level 17 temporary ones outlive it instead: users
   * cannot see or delete them, and a stale mount may have written the removal behind.
   */
  static void beforeRemoval(Transition transition, InodeId directory) {
    MetaTransaction transaction = transition.transaction();
    Refusal.when(
        SnapshotTable.hasAny(transaction, directory)
            && (transition.level() < Level.SAFE_DEFAULTS
                || SnapshotTable.hasNamed(transaction, directory)),
        Errno.ENOTEMPTY);
  }

  /** Whether this name in a live directory leads to its snapshots, unless a real entry has it. */
  static boolean isListName(MetaReader reader, InodeId directory, FileName name) {
    return name.equals(SnapshotInfo.DIRECTORY_NAME) && SnapshotTable.hasNamed(reader, directory);
  }

  private static void hide(MetaTransaction transaction, SnapshotRecord snapshot) {
    SnapshotTable.remove(transaction, snapshot);
    UnflushedMounts.remove(transaction, snapshot.number());
    SnapshotTable.add(transaction, snapshot.deleted());
    SnapshotCounters.read(transaction).deleted().write(transaction);
  }
}
