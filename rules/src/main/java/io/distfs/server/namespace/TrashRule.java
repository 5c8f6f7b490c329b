package io.distfs.server.namespace;

import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Result;
import io.distfs.shared.message.TrashChange;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.setting.SettingsOwner;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Keeps removed inodes for the trash, and purges it. Stateless.
 *
 * <p>A removal cannot move anything itself: it is written behind, with a link count of 0 already
 * reported and no lease on the trash.
 */
final class TrashRule {
  /** Levels of directories that are followed; it bounds the cost of one removal. */
  static final int DEPTH_MAX = 1_024;

  private TrashRule() {}

  /** After unlink or rmdir has made an orphan. Never refuses, and changes no inode. */
  static void removed(Transition transition, Inode parent, FileName name, Inode victim) {
    MetaTransaction transaction = transition.transaction();
    TrashState state = TrashState.read(transaction);
    if (state == null || victim.id.value() == state.root()) {
      return;
    }
    int days = daysToKeep(transition.records(), state, victim.isDirectory() ? victim : parent);
    if (days > 0
        || (victim.isDirectory() && TrashTable.pendingChildren(transaction, victim.id) > 0)) {
      TrashRecord record =
          new TrashRecord(parent.id, name, victim.orphanSequence, transition.now().seconds(), days);
      TrashTable.put(transaction, victim.id, record);
      TrashTable.countPending(transaction, record, 1);
      Orphans.count(transition, victim.id, 1);
    }
  }

  /** The nearest setting at or above a directory; 0 within the trash. */
  private static int daysToKeep(Records records, TrashState state, Inode directory) {
    StoredSettings settings = new StoredSettings(records.reader());
    InodeId trash = state.rootIn(records);
    Long days = null;
    Inode at = directory;
    for (int depth = 0; at != null && depth <= DEPTH_MAX; depth++) {
      if (at.id.equals(trash)) {
        return 0;
      }
      if (days == null) {
        days = settings.own(SettingsOwner.of(at.id)).get(Setting.TRASH);
      }
      at = at.id.equals(InodeId.ROOT) ? null : records.inode(new InodeId(at.parent));
    }
    return days == null ? 0 : days.intValue();
  }

  static Result change(Transition transition, TrashChange change) {
    switch (change) {
      case TrashChange.Move move ->
          eachAlone(
              transition, move.removed(), new TrashMove(transition, move.directories())::move);
      case TrashChange.Purge purge -> {
        Set<InodeId> inside = insideTrash(transition.records(), purge.directories());
        eachAlone(transition, purge.items(), item -> purge(transition, item, inside));
      }
      case TrashChange.Empty(long olderThanSeconds) ->
          requestEmptying(transition, olderThanSeconds);
      case TrashChange.Emptied(long number) -> {
        TrashState.EmptyRequest request = TrashState.of(transition.transaction()).request();
        Refusal.when(request.number() != number, Errno.ESTALE);
        store(
            transition,
            new TrashState.EmptyRequest(number, request.sequence(), request.untilSeconds(), false));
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

  private static void requestEmptying(Transition transition, long olderThanSeconds) {
    TrashState state = TrashState.read(transition.transaction());
    if (state != null) {
      Refusal.when(state.request().open(), Errno.EBUSY);
      long until =
          olderThanSeconds == 0 ? Long.MAX_VALUE : transition.now().seconds() - olderThanSeconds;
      store(
          transition,
          new TrashState.EmptyRequest(
              state.request().number() + 1, transition.counters().orphanSequence, until, true));
    }
  }

  private static void store(Transition transition, TrashState.EmptyRequest request) {
    TrashState.update(transition.transaction(), state -> state.withRequest(request));
  }
}
