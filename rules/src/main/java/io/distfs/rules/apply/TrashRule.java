package io.distfs.rules.apply;

import io.distfs.rules.row.Dentry;
import io.distfs.rules.row.Inode;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.MetaTransaction;
import io.distfs.rules.row.NumberCodec;
import io.distfs.rules.row.Records;
import io.distfs.rules.row.Refusal;
import io.distfs.rules.row.Table;
import io.distfs.rules.row.TrashRecord;
import io.distfs.rules.row.TrashState;
import io.distfs.rules.row.TrashTable;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Result;
import io.distfs.shared.message.SessionMode;
import io.distfs.shared.message.TrashChange;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.setting.SettingsOwner;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps removed inodes for the trash, and purges it. Stateless.
 *
 * <p>A removal cannot move anything itself: it is written behind, with a link count of 0 already
 * reported and no lease on the trash.
 */
final class TrashRule {

  private TrashRule() {}

  /** After unlink or rmdir. Never refuses, and changes no inode. */
  static void removed(
      Transition transition, Inode parent, Dentry entry, TrashRecord.Origin origin) {
    MetaTransaction transaction = transition.transaction();
    TrashState state = TrashState.read(transaction);
    Inode victim = transition.linked(entry.inode());
    boolean hasRuns = transition.level() >= Level.RESILIENCE;
    if (state == null || victim.id.value() == state.root() || (victim.nlink > 0 && !hasRuns)) {
      return;
    }
    int days = daysToKeep(transition, state, victim.isDirectory() ? victim : parent);
    days = days > 0 ? days : daysOwed(transition, parent, victim);
    TrashRecord record =
        new TrashRecord(
            parent.id,
            entry.name(),
            transition.counters().orphanSequence,
            transition.now().seconds(),
            days > 0 && Sessions.isIn(transition, SessionMode.RESTORING) ? 0 : days,
            hasRuns ? origin : TrashRecord.Origin.NONE);
    if (victim.nlink > 0) {
      linkRemoved(transition, victim, record, entry.cookie());
    } else if (record.days() > 0
        || (victim.isDirectory() && isNeeded(transaction, victim, record))) {
      if (hasRuns) {
        TrashTable.delete(transaction, victim.id); // it may have been restored before
      }
      TrashTable.put(transaction, victim.id, record);
      TrashTable.countPending(transaction, record, 1);
      Orphans.count(transition, victim.id, 1);
    }
  }

  /** After a rename has replaced an entry, which is kept only for another link's sake. */
  static void replaced(Transition transition, Inode parent, Dentry entry) {
    Inode victim = transition.linked(entry.inode());
    if (daysOwed(transition, parent, victim) > 0) {
      removed(transition, parent, entry, RemoveRule.origin(parent, victim, 0, 0));
    }
  }

  /** For how long a file without names is kept because a removed link waits for its tree. */
  private static int daysOwed(Transition transition, Inode parent, Inode victim) {
    boolean mayBeOwed =
        transition.level() >= Level.RESILIENCE
            && victim.nlink == 0
            && !victim.isDirectory()
            && TrashState.read(transition.transaction()) != null;
    int days = mayBeOwed ? TrashTable.awaitedDays(transition.transaction(), victim.id) : 0;
    return days > 0 && !transition.trashGuard().holdsDirectory(parent.id) ? days : 0;
  }

  /** Whether a directory that is not kept itself supplies the path of entries that are. */
  private static boolean isNeeded(MetaReader reader, Inode directory, TrashRecord record) {
    return TrashTable.pendingChildren(reader, directory.id) > 0
        || (record.kind() != TrashRecord.Kind.PLAIN
            && TrashTable.hasRun(reader, directory.id, record.origin().contentRun()));
  }

  /**
   * A file with a name left is not lost, and programs that lock or publish by link(2) count its
   * links. So the name returns only as part of a removed tree, or if all others are in the trash.
   */
  private static void linkRemoved(
      Transition transition, Inode file, TrashRecord removal, long cookie) {
    TrashRecord record = removal;
    boolean isLast = record.days() > 0 && transition.trashGuard().holds(file);
    if (isLast) {
      record = record.numbered(++transition.counters().orphanSequence); // to order it among others
      TrashTable.countPending(transition.transaction(), record, 1);
    }
    if (isLast || (record.days() > 0 && record.run() != 0)) {
      int tag = isLast ? TrashTable.LAST_LINK_TAG : TrashTable.LINK_TAG;
      byte[] key = Keys.tagged(tag, record.directory().value(), record.run(), cookie);
      transition.transaction().put(Table.TRASH, key, record.encode());
      if (!isLast) {
        transition
            .transaction()
            .put(
                Table.TRASH,
                TrashTable.awaitedKey(record, cookie),
                NumberCodec.encode(record.days()));
      }
    }
  }

  /** The nearest setting at or above a directory; 0 within the trash. */
  private static int daysToKeep(Transition transition, TrashState state, Inode directory) {
    Records records = transition.records();
    InodeId trash = state.rootIn(records);
    Long days = null;
    Inode at = directory;
    for (int depth = 0; at != null && depth <= TrashTable.DEPTH_MAX; depth++) {
      if (at.id.equals(trash)) {
        return 0;
      }
      if (days == null) {
        days = transition.quotas().settings(SettingsOwner.of(at.id)).get(Setting.TRASH);
      }
      at = at.id.equals(InodeId.ROOT) ? null : records.ancestor(new InodeId(at.parent));
    }
    return days == null ? 0 : days.intValue();
  }

  static Result change(Transition transition, TrashChange change) {
    switch (change) {
      case TrashChange.Move move -> {
        Refusal.when(transition.level() >= Level.RESILIENCE, Errno.EAGAIN);
        eachAlone(transition, move.removed(), new TrashMove(transition, move.directories())::move);
      }
      case TrashChange.Arrive arrive -> {
        TrashArrival arrival = new TrashArrival(transition);
        var recalled =
            new TrashArrival.Changed(Set.copyOf(arrive.inodes()), Set.copyOf(arrive.names()));
        eachAlone(
            transition,
            arrive.steps(),
            step -> Refusal.when(!recalled.includes(arrival.run(step)), Errno.EAGAIN));
      }
      case TrashChange.EmptyPart part ->
          requestEmptying(
              transition,
              part.olderThanSeconds(),
              new TrashState.Part(transition.directory(part.directory()).id, part.owner()));
      case TrashChange.Purge purge -> {
        Set<InodeId> inside = insideTrash(transition.records(), purge.directories());
        eachAlone(transition, purge.items(), item -> purge(transition, item, inside));
      }
      case TrashChange.Empty(long olderThanSeconds) ->
          requestEmptying(transition, olderThanSeconds, null);
      case TrashChange.Emptied(long number) -> {
        TrashState.EmptyRequest request = TrashState.of(transition.transaction()).request();
        Refusal.when(request.number() != number, Errno.ESTALE);
        store(
            transition,
            new TrashState.EmptyRequest(
                number, request.sequence(), request.untilSeconds(), false, request.part()));
      }
    }
    return new Result.None();
  }

  /**
   * A refused item leaves no trace and does not hold up the others; the leader's next plan sees
   * why.
   */
  private static <T> void eachAlone(Transition transition, List<T> items, Consumer<T> rule) {
    for (T item : items) {
      transition.begin();
      try {
        rule.accept(item);
        transition.commit();
      } catch (Refusal _) {
        transition.undo();
      }
    }
  }

  /**
   * Those of the directories, listed parents first, that lead to the trash's root through the
   * others.
   */
  private static Set<InodeId> insideTrash(Records records, List<InodeId> directories) {
    InodeId root = TrashState.of(records.reader()).rootIn(records);
    Set<InodeId> inside = new HashSet<>();
    for (InodeId id : directories) {
      Inode directory = records.inode(id);
      if (directory != null
          && (id.equals(root) || inside.contains(new InodeId(directory.parent)))) {
        inside.add(id);
      }
    }
    return inside;
  }

  private static void purge(Transition transition, TrashChange.Item item, Set<InodeId> inside) {
    Refusal.when(!inside.contains(item.directory()), Errno.ESTALE);
    Inode parent = transition.directory(item.directory());
    Dentry entry = Directories.entry(transition, parent, item.name());
    Refusal.when(!entry.inode().equals(item.inode()), Errno.ESTALE);
    Result _ =
        entry.type() == FileType.DIRECTORY
            ? RemoveRule.removeDirectory(
                transition, new Mutation.RemoveDirectory(parent.id, item.name(), Credentials.ROOT))
            : RemoveRule.unlink(
                transition, new Mutation.Unlink(parent.id, item.name(), Credentials.ROOT));
  }

  private static void requestEmptying(
      Transition transition, long olderThanSeconds, TrashState.@Nullable Part part) {
    TrashState state = TrashState.read(transition.transaction());
    if (state != null) {
      Refusal.when(state.request().open(), Errno.EBUSY);
      long until =
          olderThanSeconds == 0 ? Long.MAX_VALUE : transition.now().seconds() - olderThanSeconds;
      store(
          transition,
          new TrashState.EmptyRequest(
              state.request().number() + 1,
              transition.counters().orphanSequence,
              until,
              true,
              part));
    }
  }

  private static void store(Transition transition, TrashState.EmptyRequest request) {
    TrashState.update(transition.transaction(), state -> state.withRequest(request));
  }
}
