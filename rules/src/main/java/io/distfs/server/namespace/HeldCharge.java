package io.distfs.server.namespace;

import io.distfs.shared.id.InodeId;
import io.distfs.shared.setting.SettingsOwner;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What an inode without a name still counts for: all its quotas while it is open, and those that
 * cover the trash while it waits for that. Other orphans count for nothing, so that a removal gives
 * quota back at once. A file with hard links under separate quotas has one too, for those that do
 * not cover its primary link. From feature level 15. Immutable.
 *
 * @param owners those with a limit. They are stored, since the directory may be removed too
 */
record HeldCharge(boolean isOpen, UsageAmount amount, List<SettingsOwner> owners) {
  static final HeldCharge NONE = new HeldCharge(false, UsageAmount.ZERO, List.of());

  /** In {@link Table#USAGE}, before an owner's key: the sum of its charges. */
  static final int TOTAL_TAG = 5;

  /** In {@link Table#USAGE}, before an inode: its charge. */
  static final int INODE_TAG = 7;

  /** As {@link #TOTAL_TAG}, of the charges for open files alone. */
  static final int OPEN_TOTAL_TAG = 8;

  private static final int VERSION = 1;

  static HeldCharge read(MetaReader reader, InodeId inode) {
    byte[] value = reader.get(Table.USAGE, Keys.tagged(INODE_TAG, inode.value()));
    return value == null ? NONE : decode(value);
  }

  /** One of an owner's two totals. */
  static UsageAmount total(MetaReader reader, int tag, SettingsOwner owner) {
    byte[] value = reader.get(Table.USAGE, UsageRow.key(tag, owner));
    return value == null ? UsageAmount.ZERO : UsageRow.decode(value).total();
  }

  static boolean isKept(Transition transition) {
    return transition.level() >= Level.RESILIENCE && transition.usageCount() != null;
  }

  /** After the holders of an orphan have changed. */
  static void update(Transition transition, Inode orphan) {
    if (isKept(transition)) {
      HeldCharge old = read(transition.transaction(), orphan.id);
      old.next(transition, orphan, false).store(transition, orphan.id, old);
    }
  }

  /** An inode is freed. */
  static void release(Transition transition, InodeId inode) {
    if (isKept(transition)) {
      NONE.store(transition, inode, read(transition.transaction(), inode));
    }
  }

  /**
   * What follows this charge.
   *
   * @param isInUse whether it is open although no session may have said so yet
   */
  HeldCharge next(Transition transition, Inode inode, boolean isInUse) {
    OrphanRecord orphan =
        inode.nlink > 0 ? null : transition.records().orphan(inode.orphanSequence);
    if (orphan == null || orphan.isLeaving()) {
      return NONE;
    }
    boolean isPending =
        TrashState.read(transition.transaction()) != null
            && TrashTable.pending(transition.transaction(), inode.id, orphan.sequence()) != null;
    // Another kernel's cache holds a removed directory for as long as it likes, and none can grow.
    boolean isHeld = !inode.isDirectory() && (isInUse || orphan.holders() > (isPending ? 1 : 0));
    if (!isHeld && !isPending) {
      return NONE;
    }
    Set<SettingsOwner> all = new LinkedHashSet<>(UsageRow.accounts(inode));
    all.add(SettingsOwner.of(InodeId.ROOT));
    if (isHeld) {
      owners.stream().filter(one -> one.kind() == SettingsOwner.Kind.DIRECTORY).forEach(all::add);
      all.addAll(transition.quotas().covering(lastDirectory(transition.records(), inode)));
    }
    List<SettingsOwner> limited = all.stream().filter(transition.quotas()::isLimited).toList();
    return limited.isEmpty() ? NONE : new HeldCharge(isHeld, UsageAmount.of(inode), limited);
  }

  /** The nearest of its former directories that is not removed; null if that is not known. */
  private static @Nullable InodeId lastDirectory(Records records, Inode orphan) {
    Inode at = orphan;
    for (int depth = 0; at != null && at.nlink == 0 && depth <= TrashRule.DEPTH_MAX; depth++) {
      at = records.inode(new InodeId(at.parent));
    }
    return at == null || at.nlink == 0 ? null : at.id;
  }

  void store(Transition transition, InodeId inode, HeldCharge old) {
    if (equals(old)) {
      return;
    }
    old.book(transition.usage(), old.amount.negated());
    book(transition.usage(), amount);
    byte[] key = Keys.tagged(INODE_TAG, inode.value());
    if (owners.isEmpty()) {
      transition.transaction().delete(Table.USAGE, key);
    } else {
      transition.transaction().put(Table.USAGE, key, encode());
    }
  }

  private void book(UsageLedger usage, UsageAmount change) {
    for (int tag : totalTags()) {
      owners.forEach(owner -> usage.hold(tag, owner, change));
    }
  }

  /** The totals that it is part of. */
  List<Integer> totalTags() {
    return isOpen ? List.of(TOTAL_TAG, OPEN_TOTAL_TAG) : List.of(TOTAL_TAG);
  }

  byte[] encode() {
    ValueWriter out = new ValueWriter(VERSION, (1 + Long.BYTES) * (1 + owners.size()));
    out.u8(isOpen ? 1 : 0).i64(amount.bytes());
    owners.forEach(owner -> out.u8(owner.kind().tag()).i64(owner.id()));
    return out.toBytes();
  }

  static HeldCharge decode(byte[] value) {
    ValueReader in = new ValueReader("held charge", VERSION, value);
    boolean isOpen = in.u8() != 0;
    UsageAmount amount = new UsageAmount(in.i64(), 1);
    List<SettingsOwner> owners = new ArrayList<>();
    while (in.hasMore()) {
      owners.add(StoredSettings.owner(Keys.tagged(in.u8(), in.i64())));
    }
    return new HeldCharge(isOpen, amount, List.copyOf(owners));
  }
}
