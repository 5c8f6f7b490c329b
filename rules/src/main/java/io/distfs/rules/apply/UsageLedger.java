package io.distfs.rules.apply;

import io.distfs.rules.query.QuotaIndex;
import io.distfs.rules.row.GraceRow;
import io.distfs.rules.row.HeldCharge;
import io.distfs.rules.row.Inode;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.MetaTransaction;
import io.distfs.rules.row.NumberCodec;
import io.distfs.rules.row.Records;
import io.distfs.rules.row.Table;
import io.distfs.rules.row.UsageAmount;
import io.distfs.rules.row.UsageCount;
import io.distfs.rules.row.UsageRow;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.setting.SettingsOwner;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Keeps {@link Table#USAGE} up to date during one log entry. A change is booked at the inode's
 * user, group and directory, and passed up to the ancestors after the command. No inode is written,
 * so no lease is affected. Confined to one thread.
 */
final class UsageLedger {
  /** Bounds the work of an entry in very deep trees; the leader has the rest done later. */
  static final int ANCESTORS_PER_ENTRY = 4096;

  private static final int BACKLOG_PER_COMMAND = 256;

  private final MetaTransaction transaction;

  /** Directories that may have a pending part. Newer ones tend to be deeper, and go first. */
  private final TreeSet<InodeId> unsettled = new TreeSet<>();

  private final QuotaIndex index;

  /** Those whose usage may have changed since their grace periods were looked at. */
  private final Set<SettingsOwner> changed = new LinkedHashSet<>();

  private int budget = ANCESTORS_PER_ENTRY;

  UsageLedger(MetaTransaction transaction, QuotaIndex index) {
    this.index = index;
    this.transaction = transaction;
  }

  /** The initial count has reached an inode. */
  void count(Inode inode) {
    if (inode.nlink > 0) {
      book(inode, UsageAmount.of(inode), UsageAmount.ZERO);
    }
  }

  void record(InodeChange change, UsageCount count) {
    if (!change.affectsUsage()) {
      return;
    }
    Inode before = change.before();
    Inode after = change.after();
    UsageAmount below =
        after.isDirectory()
            ? UsageRow.read(transaction, SettingsOwner.of(after.id)).passedUp()
            : UsageAmount.ZERO;
    if (before != null) {
      book(before, count.charge(before).negated(), below.negated());
    }
    book(after, count.charge(after), below);
  }

  private void book(Inode inode, UsageAmount own, UsageAmount below) {
    if (!own.isZero()) {
      for (SettingsOwner account : UsageRow.accounts(inode)) {
        new UsageRow(UsageRow.read(transaction, account).total().plus(own), UsageAmount.ZERO)
            .write(transaction, account);
        changed.add(account);
      }
    }
    add(UsageRow.parent(inode), own.plus(below));
  }

  private void add(@Nullable InodeId directory, UsageAmount amount) {
    if (directory != null && !amount.isZero()) {
      SettingsOwner owner = SettingsOwner.of(directory);
      UsageRow row = UsageRow.read(transaction, owner);
      new UsageRow(row.total().plus(amount), row.pending().plus(amount)).write(transaction, owner);
      unsettled.add(directory);
      changed.add(owner);
    }
  }

  /** Books a {@link HeldCharge}. */
  void hold(int tag, SettingsOwner owner, UsageAmount amount) {
    new UsageRow(HeldCharge.total(transaction, tag, owner).plus(amount), UsageAmount.ZERO)
        .write(transaction, UsageRow.key(tag, owner));
    changed.add(owner);
  }

  /** After {@link #settle}: starts or ends the grace periods of soft limits. */
  void timeGrace(long nowSeconds) {
    for (SettingsOwner owner : changed) {
      if (index.hasSoftLimit(transaction, owner)) {
        GraceRow.update(transaction, index.status(transaction, owner), nowSeconds);
      }
    }
    changed.clear();
  }

  /** Passes pending parts up. Only between commands, where no refusal can undo it. */
  void settle() {
    while (!unsettled.isEmpty()) {
      InodeId directory = unsettled.removeLast();
      SettingsOwner owner = SettingsOwner.of(directory);
      UsageRow row = UsageRow.read(transaction, owner);
      if (row.pending().isZero()) {
        continue;
      }
      if (budget == 0) {
        transaction.put(Table.USAGE, UsageRow.backlogKey(directory), NumberCodec.presence());
        continue;
      }
      budget--;
      new UsageRow(row.total(), UsageAmount.ZERO).write(transaction, owner);
      add(UsageRow.parent(new Records(transaction).inode(directory)), row.pending());
    }
  }

  /** Takes over directories that earlier entries left unsettled; whether there were any. */
  boolean resumeBacklog() {
    int taken = 0;
    try (MetaReader.Cursor cursor = UsageRow.backlog(transaction)) {
      for (; taken < BACKLOG_PER_COMMAND && cursor.next(); taken++) {
        unsettled.add(new InodeId(Keys.numberAt(cursor.key(), 1)));
        transaction.delete(Table.USAGE, cursor.key());
      }
    }
    return taken > 0;
  }
}
