package io.distfs.server.namespace;

import io.distfs.shared.error.Errno;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Footprint;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.setting.Quota;
import io.distfs.shared.setting.SettingsOwner;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Enforces quotas on the effect of each command of one log entry. Acknowledged changes are never
 * refused. Instead, near a limit the quota is <em>tight</em>: no write leases are granted under it,
 * so calls are synchronous and the one that would exceed it gets EDQUOT. Confined to one thread.
 */
final class QuotaRule {
  /** About what a mount can have dirty and in flight. */
  static final long TIGHT_BYTES = 256L << 20;

  static final long TIGHT_FILES = 20_000;

  private final Records records;
  private final QuotaIndex index;
  private final Set<InodeId> tight = new LinkedHashSet<>();
  private boolean limitsChanged;

  QuotaRule(Records records, QuotaIndex index) {
    this.records = records;
    this.index = index;
  }

  void limitsChanged() {
    index.clear();
    limitsChanged = true;
  }

  QuotaRecalls recalls() {
    return new QuotaRecalls(limitsChanged, List.copyOf(tight));
  }

  /**
   * Checks a command before its inodes are written: EDQUOT.
   *
   * @param isExempt asked only if a limit would be exceeded
   * @return whether a quota on any of the inodes is tight afterwards
   */
  boolean admit(List<InodeChange> changes, BooleanSupplier isExempt) {
    Map<InodeId, Inode> created = new HashMap<>();
    changes.stream()
        .filter(change -> change.before() == null)
        .forEach(change -> created.put(change.after().id, change.after()));
    Map<SettingsOwner, UsageAmount> growth = new HashMap<>();
    changes.forEach(change -> addGrowth(change, created, growth));
    boolean isExceeded = false;
    boolean isTight = false;
    for (Map.Entry<SettingsOwner, UsageAmount> entry : growth.entrySet()) {
      Quota quota = index.quota(records.reader(), entry.getKey());
      UsageAmount more = entry.getValue();
      isExceeded |=
          more.bytes() > Math.max(0, quota.bytesLeft())
              || more.files() > Math.max(0, quota.filesLeft());
      isTight |= isTight(quota, more);
    }
    Refusal.when(isExceeded && !isExempt.getAsBoolean(), Errno.EDQUOT);
    for (InodeChange change : changes) {
      updateIndex(change);
      if (isTight) {
        tight.add(change.after().id);
      }
    }
    return isTight;
  }

  /** Whether a write lease on this inode must be withheld. */
  boolean isTight(Inode inode) {
    Map<SettingsOwner, UsageAmount> owners = new HashMap<>();
    addGrowth(new InodeChange(inode, inode), Map.of(), owners);
    return owners.keySet().stream()
        .anyMatch(owner -> isTight(index.quota(records.reader(), owner), UsageAmount.ZERO));
  }

  private static boolean isTight(Quota quota, UsageAmount more) {
    return quota.bytesLeft() - TIGHT_BYTES < more.bytes()
        || quota.filesLeft() - TIGHT_FILES < more.files();
  }

  /** Enters every quota that covers the inode, with a growth of zero if that is all. */
  private void addGrowth(
      InodeChange change, Map<InodeId, Inode> created, Map<SettingsOwner, UsageAmount> growth) {
    Inode before = change.before();
    Inode after = change.after();
    UsageAmount below = UsageAmount.ZERO;
    if (after.isDirectory() && before != null && after.nlink > 0) {
      SettingsOwner itself = SettingsOwner.of(after.id);
      below = change.isMove() ? UsageRow.read(records.reader(), itself).total() : below;
      addIfLimited(itself, UsageAmount.ZERO, growth);
    }
    if (change.isMove() && before != null && after.nlink > 0 && after.nlink < before.nlink) {
      return; // a removal makes another hard link the primary one, and must not fail for that
    }
    if (before != null && before.nlink > 0) {
      charge(
          before,
          UsageRow.parent(before),
          UsageAmount.of(before).negated(),
          below.negated(),
          growth);
    }
    InodeId parent = UsageRow.parent(after);
    while (parent != null && created.containsKey(parent)) {
      parent = UsageRow.parent(created.get(parent));
    }
    // An unlinked file is in no total, but must still fit its user's and group's quotas to grow.
    boolean counts =
        after.nlink > 0 || (before != null && after.allocatedBytes > before.allocatedBytes);
    charge(
        after,
        parent,
        counts ? new UsageAmount(after.allocatedBytes, Math.min(1, after.nlink)) : UsageAmount.ZERO,
        below,
        growth);
  }

  private void charge(
      Inode inode,
      @Nullable InodeId parent,
      UsageAmount own,
      UsageAmount below,
      Map<SettingsOwner, UsageAmount> growth) {
    UsageRow.accounts(inode).forEach(account -> addIfLimited(account, own, growth));
    index
        .covering(records, parent)
        .forEach(owner -> growth.merge(owner, own.plus(below), UsageAmount::plus));
  }

  private void addIfLimited(
      SettingsOwner owner, UsageAmount amount, Map<SettingsOwner, UsageAmount> growth) {
    if (index.isLimited(records.reader(), owner)) {
      growth.merge(owner, amount, UsageAmount::plus);
    }
  }

  private void updateIndex(InodeChange change) {
    Inode after = change.after();
    if (after.isDirectory() && change.before() != null && change.isMove()) {
      if (after.nlink == 0) {
        index.forget(after.id);
      } else {
        index.clear();
      }
    }
  }

  /**
   * Whether a command passes all quotas: the leader's, a flush, and data that its session may have
   * acknowledged under a write lease.
   */
  static boolean isExempt(Transition transition, Command command) {
    if (transition.isPromised() || command.session().equals(SessionId.SYSTEM)) {
      return true;
    }
    Footprint footprint = Footprint.of(command.mutation());
    return (command.mutation() instanceof Mutation.WriteData
            || command.mutation() instanceof Mutation.AppendData)
        && Written.of(transition.transaction(), command.session()).stream()
            .anyMatch(written -> written.inodes().containsAll(footprint.contents()));
  }
}
