package io.distfs.rules.apply;

import io.distfs.rules.inode.Protection;
import io.distfs.rules.query.TrashPath;
import io.distfs.rules.row.Dentry;
import io.distfs.rules.row.Inode;
import io.distfs.rules.row.Links;
import io.distfs.rules.row.MetaTransaction;
import io.distfs.rules.row.NumberCodec;
import io.distfs.rules.row.Records;
import io.distfs.rules.row.SnapshotTable;
import io.distfs.rules.row.Table;
import io.distfs.rules.row.TrashRecord;
import io.distfs.rules.row.TrashState;
import io.distfs.rules.row.TrashTable;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Footprint;
import io.distfs.shared.setting.Setting;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides where in the trash a removal goes, and makes the directories for it. Confined to one
 * command.
 *
 * <p>An entry whose directory the same run has removed goes into that directory's <em>tree</em>.
 * Any other goes into the <em>path</em> directory {@code DAY/FORMER-PATH}, which collects single
 * removals. Of two entries with one name the newer keeps it, and the older becomes NAME.~N~.
 */
final class TrashLayout {
  private static final InodeId NEWEST = new InodeId(Long.MAX_VALUE);

  private final Transition transition;
  private final MetaTransaction transaction;
  private final Records records;
  private final Consumer<Footprint.Entry> onNameTaken;
  private long bytes;
  private long bytesBefore;
  private long levels;

  private record Removed(Inode directory, TrashRecord record) {}

  /** Tells the listener of each entry that it moves or removes. */
  TrashLayout(Transition transition, Consumer<Footprint.Entry> onNameTaken) {
    this.transition = transition;
    this.transaction = transition.transaction();
    this.records = transition.records();
    this.onNameTaken = onNameTaken;
  }

  void beginStep() {
    bytesBefore = bytes;
  }

  /** The step's directories were not made after all. */
  void forgetStep() {
    bytes = bytesBefore;
  }

  /** Whether the command has made as many directories as it may. */
  boolean isFull() {
    return bytes > TrashDirectory.BYTES_PER_COMMAND_MAX;
  }

  /** How many directories the command has passed on former paths. */
  long levels() {
    return levels;
  }

  private Deque<TrashPath.Step> formerPath(InodeId directory) {
    Deque<TrashPath.Step> steps = TrashPath.formerPath(records, directory);
    levels += !steps.isEmpty() && steps.getFirst().isLost() ? TrashTable.DEPTH_MAX : steps.size();
    return steps;
  }

  /** Whether a directory's path is unknown or too long, so that it gets no tree. */
  boolean isLost(InodeId directory) {
    TrashPath.Step first = formerPath(directory).peekFirst();
    return first != null && first.isLost();
  }

  /** The directory that a removed entry belongs in. */
  Inode home(TrashRecord removal) {
    if (isLost(removal.directory())) {
      return path(removal);
    }
    Deque<Removed> missing = new ArrayDeque<>();
    TrashRecord outermost = removal;
    Inode holder = null;
    while (holder == null) {
      Removed above = removedBy(outermost.directory(), outermost.run());
      holder = above == null ? path(outermost) : existingTree(above.directory.id);
      if (above != null && holder == null) {
        missing.push(above);
        outermost = above.record;
      }
    }
    for (Removed directory : missing) {
      holder = makeTree(holder, directory);
    }
    return holder;
  }

  /** The tree of a pending directory that is not lost. */
  Inode tree(Inode directory, TrashRecord record) {
    Inode existing = existingTree(directory.id);
    return existing != null ? existing : makeTree(home(record), new Removed(directory, record));
  }

  /** The record of a pending directory that this run has emptied; null for any other. */
  @Nullable TrashRecord removalOf(InodeId directory, long run) {
    Removed removed = removedBy(directory, run);
    return removed == null ? null : removed.record;
  }

  private @Nullable Removed removedBy(InodeId id, long run) {
    Inode directory = transition.peek(id);
    TrashRecord record =
        directory == null ? null : TrashTable.pending(transaction, id, directory.orphanSequence);
    return directory == null || record == null || record.origin().contentRun() != run
        ? null
        : new Removed(directory, record);
  }

  private @Nullable Inode existingTree(InodeId directory) {
    InodeId id = TrashTable.tree(transaction, directory);
    Inode tree = id == null ? null : transition.find(id);
    return tree != null && isUsable(tree) ? tree : null;
  }

  /** Whether a directory is still in the trash, and may change. */
  boolean isUsable(Inode directory) {
    return directory.nlink > 0
        && Protection.isChangeable(directory.flags)
        && transition.trashGuard().holds(directory);
  }

  private Inode makeTree(Inode holder, Removed removed) {
    Inode original = removed.directory;
    // A schedule would take snapshots within the trash, which keep it from being purged.
    Inode tree = copy(original, setting -> setting != Setting.SNAPSHOTS && !setting.isOfBackups());
    tree.flags = original.flags;
    tree.atime = original.atime;
    tree.mtime = original.mtime;
    TrashRecord record = removed.record.as(TrashRecord.Kind.TREE, original.id);
    TrashTable.put(transaction, tree.id, record);
    TrashTable.setTree(transaction, original.id, tree.id);
    place(holder, tree, record);
    return tree;
  }

  /** Gives an inode an entry. Outside a tree its record must be stored, since a row leads to it. */
  void place(Inode holder, Inode inode, TrashRecord removal) {
    Timestamp mtime = holder.mtime;
    add(holder, claim(holder, removal.name(), removal.sequence(), inode.id), inode);
    if (isTree(holder)) {
      // The earliest is the one from before the run.
      Timestamp former = removal.origin().directoryMtime();
      holder.mtime = former.compareTo(mtime) < 0 ? former : mtime;
    } else {
      transaction.put(
          Table.TRASH,
          TrashTable.arrivedKey(removal, inode.id),
          NumberCodec.encode(holder.id.value()));
    }
  }

  boolean isTree(Inode directory) {
    TrashRecord record = TrashTable.record(transaction, directory.id);
    return record != null && record.kind() == TrashRecord.Kind.TREE;
  }

  /** Takes an entry out of its directory, for another name. */
  void takeOut(Inode holder, Dentry entry) {
    onNameTaken.accept(new Footprint.Entry(holder.id, entry.name()));
    Directories.remove(transition, holder, entry);
    holder.nlink -= entry.type() == FileType.DIRECTORY ? 1 : 0;
  }

  /** Removes the path directories that a tree has taken the last entry from. */
  void prune(Inode innermost) {
    Inode path = innermost;
    while (path.entries == 0
        && !path.id.equals(transition.trashGuard().root())
        && isUsable(path)
        && !SnapshotTable.hasAny(transaction, path.id)) {
      Inode holder = transition.linked(new InodeId(path.parent));
      if (!isUsable(holder)) {
        return;
      }
      Dentry entry = Objects.requireNonNull(Links.entryIn(records, path, holder.id));
      takeOut(holder, entry);
      long _ = Directories.unlinked(transition, holder, entry, path);
      path = holder;
    }
  }

  private void add(Inode holder, FileName name, Inode inode) {
    holder.nlink += inode.isDirectory() ? 1 : 0;
    Directories.add(transition, holder, name, inode);
  }

  /** A free name for an entry; the plain one unless a newer entry has that. */
  private FileName claim(Inode holder, FileName name, long sequence, InodeId inode) {
    return vacate(holder, name, sequence)
        ? name
        : TrashPath.freeName(records, holder.id, name, inode);
  }

  private boolean vacate(Inode holder, FileName name, long sequence) {
    Dentry entry = records.dentry(holder.id, name);
    if (entry == null) {
      return true;
    }
    Inode occupant = transition.linked(entry.inode());
    TrashRecord record = TrashTable.record(transaction, occupant.id);
    if ((record != null && record.sequence() > sequence)
        || !Protection.isChangeable(occupant.flags)) {
      return false;
    }
    FileName numbered = TrashPath.freeName(records, holder.id, name, occupant.id);
    takeOut(holder, entry);
    add(holder, numbered, occupant);
    return true;
  }

  private Inode path(TrashRecord removal) {
    Deque<TrashPath.Step> steps = formerPath(removal.directory());
    steps.addFirst(TrashPath.dayStep(records, removal.day()));
    Inode at = root();
    for (TrashPath.Step step : steps) {
      at = enter(at, step, removal);
    }
    return at;
  }

  private Inode root() {
    InodeId existing = TrashState.of(transaction).rootIn(records);
    if (existing != null) {
      return transition.linked(existing);
    }
    TrashPath.Step step = TrashPath.TRASH_ROOT;
    Inode root = copy(step.original(), _ -> false);
    add(
        transition.linked(InodeId.ROOT),
        TrashPath.freeName(records, InodeId.ROOT, step.name(), root.id),
        root);
    TrashState.update(transaction, state -> state.withRoot(root));
    transition.trashGuard().rootMade(root.id);
    return root;
  }

  private Inode enter(Inode holder, TrashPath.Step step, TrashRecord removal) {
    Inode path = existingPath(holder, step);
    TrashRecord old = path == null ? null : TrashTable.record(transaction, path.id);
    if (path == null) {
      path = copy(step.original(), Setting::isInherited);
      add(holder, claim(holder, step.name(), removal.sequence(), path.id), path);
    } else {
      Dentry entry = Objects.requireNonNull(Links.entryIn(records, path, holder.id));
      if (!entry.name().equals(step.name()) && vacate(holder, step.name(), removal.sequence())) {
        takeOut(holder, entry);
        add(holder, step.name(), path);
      }
    }
    boolean isNew = old == null || old.kind() != TrashRecord.Kind.PATH;
    if (isNew) {
      TrashTable.addPath(transaction, step.original().id, path.id);
    }
    if (old == null || isNew || old.sequence() < removal.sequence()) {
      TrashTable.put(transaction, path.id, pathRecord(holder, step, removal));
    }
    return path;
  }

  /** That of an earlier day, or from below feature level 15, is found only by its name. */
  private @Nullable Inode existingPath(Inode holder, TrashPath.Step step) {
    for (InodeId id : TrashTable.paths(transaction, step.original().id, NEWEST, 1)) {
      TrashRecord record = TrashTable.record(transaction, id);
      if (record != null && record.name().equals(step.name()) && fits(id, holder, step)) {
        return transition.linked(id);
      }
    }
    Dentry named = records.dentry(holder.id, step.name());
    TrashRecord record = named == null ? null : TrashTable.record(transaction, named.inode());
    return named != null
            && record != null
            && (record.kind() == TrashRecord.Kind.PLAIN
                || (record.kind() == TrashRecord.Kind.PATH
                    && record.origin().inode().equals(step.original().id)))
            && fits(named.inode(), holder, step)
        ? transition.linked(named.inode())
        : null;
  }

  private boolean fits(InodeId id, Inode holder, TrashPath.Step step) {
    Inode path = transition.linked(id);
    return path.nlink > 0
        && path.parent == holder.id.value()
        && TrashPath.grantsSameAccess(records, path, step.original());
  }

  private static TrashRecord pathRecord(Inode holder, TrashPath.Step step, TrashRecord removal) {
    return new TrashRecord(
            holder.id, step.name(), removal.sequence(), removal.removedSeconds(), removal.days())
        .as(TrashRecord.Kind.PATH, step.original().id);
  }

  private Inode copy(Inode original, Predicate<Setting> isKept) {
    Inode directory = TrashDirectory.copy(transition, original, isKept);
    bytes += TrashDirectory.bytes(directory);
    return directory;
  }
}
