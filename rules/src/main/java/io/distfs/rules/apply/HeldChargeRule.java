package io.distfs.rules.apply;

import io.distfs.rules.row.HeldCharge;
import io.distfs.rules.row.Inode;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.OrphanRecord;
import io.distfs.rules.row.Records;
import io.distfs.rules.row.TrashState;
import io.distfs.rules.row.TrashTable;
import io.distfs.rules.row.UsageAmount;
import io.distfs.rules.row.UsageRow;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.setting.SettingsOwner;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Decides the {@link HeldCharge} of an inode, and books it to its owners. Stateless. */
final class HeldChargeRule {

  private HeldChargeRule() {}

  static boolean isKept(Transition transition) {
    return transition.level() >= Level.RESILIENCE && transition.usageCount() != null;
  }

  /** After the holders of an orphan have changed. */
  static void update(Transition transition, Inode orphan) {
    if (isKept(transition)) {
      HeldCharge old = HeldCharge.read(transition.transaction(), orphan.id);
      replace(transition, orphan.id, old, next(transition, orphan, old, false));
    }
  }

  /** An inode is freed. */
  static void release(Transition transition, InodeId inode) {
    if (isKept(transition)) {
      replace(transition, inode, HeldCharge.read(transition.transaction(), inode), HeldCharge.NONE);
    }
  }

  /**
   * The charge that follows {@code old}.
   *
   * @param isInUse whether it is open although no session may have said so yet
   */
  static HeldCharge next(Transition transition, Inode inode, HeldCharge old, boolean isInUse) {
    OrphanRecord orphan =
        inode.nlink > 0 ? null : transition.records().orphan(inode.orphanSequence);
    if (orphan == null || orphan.isLeaving()) {
      return HeldCharge.NONE;
    }
    boolean isPending =
        TrashState.read(transition.transaction()) != null
            && TrashTable.pending(transition.transaction(), inode.id, orphan.sequence()) != null;
    // Another kernel's cache holds a removed directory for as long as it likes, and none can grow.
    boolean isHeld = !inode.isDirectory() && (isInUse || orphan.holders() > (isPending ? 1 : 0));
    if (!isHeld && !isPending) {
      return HeldCharge.NONE;
    }
    Set<SettingsOwner> all = new LinkedHashSet<>(UsageRow.accounts(inode));
    all.add(SettingsOwner.of(InodeId.ROOT));
    if (isHeld) {
      old.owners().stream()
          .filter(one -> one.kind() == SettingsOwner.Kind.DIRECTORY)
          .forEach(all::add);
      all.addAll(transition.quotas().covering(lastDirectory(transition.records(), inode)));
    }
    List<SettingsOwner> limited = all.stream().filter(transition.quotas()::isLimited).toList();
    return limited.isEmpty()
        ? HeldCharge.NONE
        : new HeldCharge(isHeld, UsageAmount.of(inode), limited);
  }

  /** The nearest of its former directories that is not removed; null if that is not known. */
  private static @Nullable InodeId lastDirectory(Records records, Inode orphan) {
    Inode at = orphan;
    for (int depth = 0; at != null && at.nlink == 0 && depth <= TrashTable.DEPTH_MAX; depth++) {
      at = records.ancestor(new InodeId(at.parent));
    }
    return at == null || at.nlink == 0 ? null : at.id;
  }

  static void replace(Transition transition, InodeId inode, HeldCharge old, HeldCharge next) {
    if (next.equals(old)) {
      return;
    }
    book(transition.usage(), old, old.amount().negated());
    book(transition.usage(), next, next.amount());
    next.store(transition.transaction(), inode);
  }

  private static void book(UsageLedger usage, HeldCharge charge, UsageAmount change) {
    for (int tag : charge.totalTags()) {
      charge.owners().forEach(owner -> usage.hold(tag, owner, change));
    }
  }
}
