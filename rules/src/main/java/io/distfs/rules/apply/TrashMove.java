package io.distfs.rules.apply;

import io.distfs.rules.query.TrashPath;
import io.distfs.rules.row.Inode;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.MetaTransaction;
import io.distfs.rules.row.OrphanRecord;
import io.distfs.rules.row.Records;
import io.distfs.rules.row.Refusal;
import io.distfs.rules.row.SessionState;
import io.distfs.rules.row.Table;
import io.distfs.rules.row.TrashRecord;
import io.distfs.rules.row.TrashState;
import io.distfs.rules.row.TrashTable;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.setting.Setting;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Below feature level 15: links pending inodes into the trash, creating the directories of their
 * former paths. Confined to one command.
 */
final class TrashMove {
  private final Transition transition;
  private final MetaTransaction transaction;
  private final Records records;
  private final TrashState.EmptyRequest emptied;
  private final long reportedByAll;

  /** The directories on which no session has a lease: recalled by the leader, or new. */
  private final Set<InodeId> unleased;

  private final Map<TrashPath.Source, InodeId> resolved = new HashMap<>();
  private long bytes;

  TrashMove(Transition transition, List<InodeId> recalled) {
    this.transition = transition;
    this.transaction = transition.transaction();
    this.records = transition.records();
    this.emptied = TrashState.of(transaction).request();
    this.reportedByAll =
        SessionState.orphansReportedByAll(transaction, transition.counters().orphanSequence);
    this.unleased = new HashSet<>(recalled);
  }

  /**
   * Refuses an inode that is not pending, is open somewhere, or needs a directory that may be
   * leased.
   */
  void move(InodeId id) {
    Inode inode = transition.named(id);
    TrashRecord record = TrashTable.pending(transaction, id, inode.orphanSequence);
    OrphanRecord orphan = records.orphan(inode.orphanSequence);
    if (record == null || orphan == null) {
      throw new Refusal(Errno.ESTALE);
    }
    Refusal.when(
        orphan.holders() > 1
            || orphan.sequence() > reportedByAll
            || TrashTable.pendingChildren(transaction, id) > 0
            || bytes > TrashDirectory.BYTES_PER_COMMAND_MAX,
        Errno.EBUSY);
    TrashTable.countPending(transaction, record, -1);
    if (record.days() == 0 || emptied.covers(record)) {
      TrashTable.delete(transaction, id);
      Orphans.count(transition, id, -1);
      return;
    }
    TrashPath.Source source = TrashPath.Source.of(inode, record);
    Inode target = directoryFor(source, record);
    if (inode.isDirectory()) {
      keepAtLeastAsLong(target, record);
      Orphans.remove(transition, orphan, inode);
    } else {
      relink(inode, target, record.name());
    }
    resolved.put(source, target.id); // last: a refusal undoes the new directories
  }

  private void relink(Inode file, Inode directory, FileName name) {
    transaction.delete(Table.ORPHAN, Keys.of(file.orphanSequence));
    file.orphanSequence = 0;
    file.nlink = 1;
    file.ctime = transition.now();
    Directories.add(
        transition, directory, TrashPath.freeName(records, directory.id, name, file.id), file);
  }

  private void keepAtLeastAsLong(Inode directory, TrashRecord record) {
    TrashRecord own = TrashTable.record(transaction, directory.id);
    if (own == null || own.lastDay() <= record.lastDay()) {
      TrashTable.put(transaction, directory.id, record);
    }
  }

  private Inode directoryFor(TrashPath.Source source, TrashRecord record) {
    InodeId known = resolved.get(source);
    if (known != null) {
      return transition.linked(known);
    }
    TrashPath path = TrashPath.resolve(records, source);
    Refusal.when(!unleased.contains(path.existing()), Errno.EAGAIN);
    Inode at = transition.linked(path.existing());
    for (TrashPath.Step step : path.missing()) {
      Inode created = create(at, step);
      if (at.id.equals(InodeId.ROOT)) {
        TrashState.update(transaction, state -> state.withRoot(created));
      } else {
        TrashTable.put(transaction, created.id, record);
      }
      at = created;
    }
    return at;
  }

  private Inode create(Inode parent, TrashPath.Step step) {
    Inode original = step.original();
    // A schedule or a quota would act within the trash.
    Inode directory = TrashDirectory.copy(transition, original, Setting::isInherited);
    parent.nlink++;
    Directories.add(
        transition,
        parent,
        TrashPath.freeName(records, parent.id, step.name(), original.id),
        directory);
    unleased.add(directory.id);
    bytes += TrashDirectory.bytes(directory);
    return directory;
  }
}
