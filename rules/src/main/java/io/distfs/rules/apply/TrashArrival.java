package io.distfs.rules.apply;

import io.distfs.rules.inode.Protection;
import io.distfs.rules.row.Dentry;
import io.distfs.rules.row.Inode;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.Limits;
import io.distfs.rules.row.Links;
import io.distfs.rules.row.MetaTransaction;
import io.distfs.rules.row.NumberCodec;
import io.distfs.rules.row.OrphanRecord;
import io.distfs.rules.row.Refusal;
import io.distfs.rules.row.SessionState;
import io.distfs.rules.row.Table;
import io.distfs.rules.row.TrashRecord;
import io.distfs.rules.row.TrashState;
import io.distfs.rules.row.TrashTable;
import io.distfs.shared.error.Errno;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Footprint;
import io.distfs.shared.message.TrashChange;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The steps of {@link TrashChange.Arrive}. The leader plans by running them on a scratch
 * transaction, so its footprint is what they change. Confined to one command.
 */
public final class TrashArrival {
  /** A run that has not removed its directory by then never will. */
  private static final long RUN_SECONDS_MAX = 86_400;

  private final Transition transition;
  private final MetaTransaction transaction;
  private final TrashLayout layout;
  private final TrashState.EmptyRequest emptied;
  private final long reportedByAll;

  /** Inodes from here on are the command's own, which nobody has a lease on. */
  private final long firstNew;

  private final Set<Footprint.Entry> names = new LinkedHashSet<>();
  private long linksRead;

  /** What needs its leases recalled. */
  public record Changed(Set<InodeId> inodes, Set<Footprint.Entry> names) {
    boolean includes(Changed other) {
      return inodes.containsAll(other.inodes) && names.containsAll(other.names);
    }
  }

  public TrashArrival(Transition transition) {
    this.transition = transition;
    this.transaction = transition.transaction();
    this.layout = new TrashLayout(transition, names::add);
    this.emptied = TrashState.of(transaction).request();
    this.reportedByAll =
        SessionState.orphansReportedByAll(transaction, transition.counters().orphanSequence);
    this.firstNew = transition.counters().nextInode;
  }

  public static boolean isAbandoned(TrashRecord link, long nowSeconds) {
    return nowSeconds - link.removedSeconds() > RUN_SECONDS_MAX;
  }

  public boolean isFull() {
    return layout.isFull() || linksRead > LinkedFiles.LINKS_MAX;
  }

  /** How many directories the steps have passed: each resolves its whole former path. */
  public long levels() {
    return layout.levels();
  }

  /** The last step was taken back. */
  public void undone() {
    layout.forgetStep();
  }

  /** Refuses a step that is outdated (ESTALE) or has to wait (EBUSY). */
  public Changed run(TrashChange.Step step) {
    Refusal.when(isFull(), Errno.EBUSY);
    names.clear();
    layout.beginStep();
    switch (step.kind()) {
      case ENTER -> enter(transition.named(step.inode()));
      case GATHER -> gather(step);
      case LINK -> link(step);
      case LAST_LINK -> lastLink(step);
      case RECOUNT -> recount(step);
    }
    Set<InodeId> inodes = new LinkedHashSet<>(transition.changed());
    inodes.removeIf(inode -> inode.value() >= firstNew);
    names.removeIf(name -> name.directory().value() >= firstNew);
    return new Changed(inodes, new LinkedHashSet<>(names));
  }

  /** The step that corrects a file's count. From level 17 it carries the result. */
  public TrashChange.Step planRecount(InodeId id) {
    Inode file = transition.records().inode(id);
    if (file == null || transition.level() < Level.SAFE_DEFAULTS) {
      return new TrashChange.Step(TrashChange.Step.Kind.RECOUNT, id, 0, 0);
    }
    return new TrashChange.Step(
        TrashChange.Step.Kind.RECOUNT, id, file.trashedLinks, TrashedLinks.count(transition, file));
  }

  private void recount(TrashChange.Step step) {
    Inode file = transition.named(step.inode());
    linksRead += file.nlink; // here, or by the plan
    if (step.run() == 0 || transition.level() < Level.SAFE_DEFAULTS) {
      TrashedLinks.correct(transition, file, TrashedLinks.count(transition, file));
    } else {
      // If another directory has left the trash since, the leader starts another pass.
      Refusal.when(step.run() != file.trashedLinks || step.number() > file.nlink, Errno.ESTALE);
      TrashedLinks.correct(transition, file, (int) step.number());
    }
  }

  private void enter(Inode inode) {
    TrashRecord record = TrashTable.pending(transaction, inode.id, inode.orphanSequence);
    OrphanRecord orphan = transition.records().orphan(inode.orphanSequence);
    if (record == null || orphan == null) {
      throw new Refusal(Errno.ESTALE);
    }
    Refusal.when(orphan.holders() > 1 || orphan.sequence() > reportedByAll, Errno.EBUSY);
    boolean isKept = record.days() > 0 && !emptied.covers(record);
    if (inode.isDirectory()) {
      Refusal.when(
          TrashTable.pendingChildren(transaction, inode.id) > 0
              || TrashTable.hasRun(transaction, inode.id, record.origin().contentRun()),
          Errno.EBUSY);
      if (isKept && TrashTable.tree(transaction, inode.id) == null && !layout.isLost(inode.id)) {
        Inode _ = layout.tree(inode, record);
      }
      TrashTable.setTree(transaction, inode.id, null);
    }
    if (isKept && !inode.isDirectory()) {
      Inode home = layout.home(record);
      transaction.delete(Table.ORPHAN, Keys.of(inode.orphanSequence));
      inode.orphanSequence = 0;
      addLink(home, inode, record);
    } else {
      TrashTable.delete(transaction, inode.id);
      Orphans.count(transition, inode.id, -1);
    }
    TrashTable.countPending(transaction, record, -1);
  }

  private void gather(TrashChange.Step step) {
    TrashRecord removal = layout.removalOf(step.inode(), step.run());
    if (removal == null) {
      throw new Refusal(Errno.ESTALE);
    }
    InodeId id = new InodeId(step.number());
    Inode holder =
        transition.find(new InodeId(NumberCodec.decode(take(TrashTable.ARRIVED_TAG, step))));
    Inode inode = transition.linked(id);
    if (holder == null
        || inode.nlink == 0
        || !layout.isUsable(holder)
        || Links.entryIn(transition.records(), inode, holder.id) == null
        || layout.isLost(step.inode())) {
      return; // it was restored or purged, or stays where it is
    }
    Inode tree = layout.tree(transition.linked(step.inode()), removal);
    Dentry entry = Objects.requireNonNull(Links.entryIn(transition.records(), inode, holder.id));
    layout.takeOut(holder, entry);
    layout.place(tree, inode, Objects.requireNonNull(TrashTable.record(transaction, id)));
    layout.prune(holder);
  }

  private void link(TrashChange.Step step) {
    TrashRecord link = TrashRecord.decode(take(TrashTable.LINK_TAG, step));
    transaction.delete(Table.TRASH, TrashTable.awaitedKey(link, step.number()));
    TrashRecord removal = layout.removalOf(step.inode(), step.run());
    if (removal == null) {
      Refusal.when(!isAbandoned(link, transition.now().seconds()), Errno.EBUSY);
      return;
    }
    Inode file = linkable(link.at(removal));
    if (file != null && !layout.isLost(step.inode())) {
      addLink(layout.tree(transition.linked(step.inode()), removal), file, link);
    }
  }

  private void lastLink(TrashChange.Step step) {
    TrashRecord link = TrashRecord.decode(take(TrashTable.LAST_LINK_TAG, step));
    Inode file = linkable(link);
    if (file != null) {
      addLink(layout.home(link), file, link);
    }
    TrashTable.countPending(transaction, link, -1);
  }

  /** The file of a removed hard link; null if the link is not to return. */
  private @Nullable Inode linkable(TrashRecord link) {
    Inode file = transition.find(link.origin().inode());
    if (file == null || emptied.covers(link)) {
      return null;
    }
    Refusal.when(
        file.nlink == 0 && TrashTable.pending(transaction, file.id, file.orphanSequence) != null,
        Errno.EBUSY);
    return file.nlink > 0 && file.nlink < Limits.LINKS_MAX && Protection.isChangeable(file.flags)
        ? file
        : null;
  }

  private void addLink(Inode holder, Inode file, TrashRecord removal) {
    if (!layout.isTree(holder)) {
      TrashTable.delete(transaction, file.id);
      TrashTable.put(transaction, file.id, removal.as(TrashRecord.Kind.REMOVED, file.id));
    }
    file.nlink++;
    file.ctime = transition.now();
    layout.place(holder, file, removal);
  }

  /** Deletes the row of a step, and returns its value. */
  private byte[] take(int tag, TrashChange.Step step) {
    byte[] key = Keys.tagged(tag, step.inode().value(), step.run(), step.number());
    byte[] value = transaction.get(Table.TRASH, key);
    if (value == null) {
      throw new Refusal(Errno.ESTALE);
    }
    transaction.delete(Table.TRASH, key);
    return value;
  }
}
