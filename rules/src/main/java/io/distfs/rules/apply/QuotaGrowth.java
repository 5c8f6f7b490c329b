package io.distfs.rules.apply;

import io.distfs.rules.row.HeldCharge;
import io.distfs.rules.row.Inode;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.UsageAmount;
import io.distfs.rules.row.UsageRow;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.setting.SettingsOwner;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** What one command adds to each quota that covers its inodes; zero if that is all. */
final class QuotaGrowth {
  private final Transition transition;
  private final Map<InodeId, Inode> created = new HashMap<>();
  private final Map<SettingsOwner, UsageAmount> growth = new HashMap<>();
  private final List<Recharge> recharges = new ArrayList<>();

  private record Recharge(InodeId inode, HeldCharge before, HeldCharge after) {}

  QuotaGrowth(Transition transition, List<InodeChange> changes) {
    this.transition = transition;
    changes.stream()
        .filter(change -> change.before() == null)
        .forEach(change -> created.put(change.after().id, change.after()));
    changes.forEach(this::add);
  }

  Map<SettingsOwner, UsageAmount> byOwner() {
    return growth;
  }

  /** The command is admitted. */
  void storeCharges() {
    recharges.forEach(one -> HeldChargeRule.replace(transition, one.inode, one.before, one.after));
  }

  private void add(InodeChange change) {
    Inode before = change.before();
    Inode after = change.after();
    UsageAmount below = UsageAmount.ZERO;
    if (after.isDirectory() && before != null && after.nlink > 0) {
      SettingsOwner itself = SettingsOwner.of(after.id);
      below = change.isMove() ? UsageRow.read(transition.transaction(), itself).total() : below;
      addIfLimited(itself, UsageAmount.ZERO);
    }
    if (before != null && !after.isDirectory() && Math.max(before.nlink, after.nlink) > 1) {
      rechargeLinks(after);
    }
    if (change.isMove() && before != null && after.nlink > 0 && after.nlink < before.nlink) {
      // A removal makes another hard link the primary one, and must not fail for that.
      creditDeparture(change, before);
      return;
    }
    if (before != null && before.nlink > 0) {
      charge(before, covering(change, before), UsageAmount.of(before).negated(), below.negated());
    }
    boolean grows = before != null && after.allocatedBytes > before.allocatedBytes;
    boolean keepsCharges = transition.level() >= Level.RESILIENCE;
    if (keepsCharges && (after.nlink == 0 || (before != null && before.nlink == 0))) {
      boolean isSame =
          before != null
              && before.nlink == after.nlink
              && UsageRow.accounts(before).equals(UsageRow.accounts(after));
      recharge(after, grows, isSame && !grows);
    }
    // Without charges an unlinked file is in no total, but must fit its accounts' quotas to grow.
    boolean counts = after.nlink > 0 || (grows && !keepsCharges);
    charge(
        after,
        covering(change, after),
        counts ? new UsageAmount(after.allocatedBytes, Math.min(1, after.nlink)) : UsageAmount.ZERO,
        below);
  }

  private void rechargeLinks(Inode file) {
    if (!HeldChargeRule.isKept(transition)) {
      return;
    }
    HeldCharge before = HeldCharge.read(transition.transaction(), file.id);
    List<SettingsOwner> owners = transition.primaries().furtherQuotas(file, before.owners());
    HeldCharge after =
        owners.isEmpty() ? HeldCharge.NONE : new HeldCharge(false, UsageAmount.of(file), owners);
    book(new Recharge(file.id, before, after), false);
  }

  /** The quotas that a file has left with one of its hard links have room for what replaces it. */
  private void creditDeparture(InodeChange change, Inode before) {
    if (transition.level() >= Level.RESILIENCE) {
      List<SettingsOwner> left = new ArrayList<>(covering(change, before));
      left.removeAll(covering(change, change.after()));
      left.forEach(owner -> addIfLimited(owner, UsageAmount.of(before).negated()));
      // Where it was charged as a further link, it stays as the primary one.
      HeldCharge further = HeldCharge.read(transition.transaction(), before.id);
      covering(change, change.after()).stream()
          .filter(further.owners()::contains)
          .forEach(owner -> addIfLimited(owner, further.amount()));
    }
  }

  private void recharge(Inode inode, boolean grows, boolean addsNothing) {
    HeldCharge before = HeldCharge.read(transition.transaction(), inode.id);
    HeldCharge after =
        HeldChargeRule.next(transition, inode, before, grows || inode.isOpen || before.isOpen());
    book(new Recharge(inode.id, before, after), addsNothing);
  }

  /**
   * @param addsNothing then a charge that is new, because its quota is, must not refuse the change
   */
  private void book(Recharge recharge, boolean addsNothing) {
    HeldCharge before = recharge.before;
    before.owners().forEach(owner -> addIfLimited(owner, before.amount().negated()));
    for (SettingsOwner owner : recharge.after.owners()) {
      boolean isNew = !before.owners().contains(owner);
      addIfLimited(owner, addsNothing && isNew ? UsageAmount.ZERO : recharge.after.amount());
    }
    recharges.add(recharge);
  }

  private List<SettingsOwner> covering(InodeChange change, Inode version) {
    InodeId parent = UsageRow.parent(version);
    if (parent != null && change.isMove() && transition.primaries().wasReelected(version.id)) {
      // It got another primary entry as a directory moved, whose total went along first.
      return transition.primaries().covering(parent);
    }
    while (parent != null && created.containsKey(parent)) {
      parent = UsageRow.parent(created.get(parent));
    }
    return transition.quotas().covering(parent);
  }

  private void charge(
      Inode inode, List<SettingsOwner> directories, UsageAmount own, UsageAmount below) {
    UsageRow.accounts(inode).forEach(account -> addIfLimited(account, own));
    directories.forEach(owner -> growth.merge(owner, own.plus(below), UsageAmount::plus));
  }

  private void addIfLimited(SettingsOwner owner, UsageAmount amount) {
    if (transition.quotas().isLimited(owner)) {
      growth.merge(owner, amount, UsageAmount::plus);
    }
  }
}
