package io.distfs.rules.check;

import io.distfs.rules.query.QuotaIndex;
import io.distfs.rules.row.CorruptStateException;
import io.distfs.rules.row.DentryCodec;
import io.distfs.rules.row.GraceRow;
import io.distfs.rules.row.HeldCharge;
import io.distfs.rules.row.Inode;
import io.distfs.rules.row.InodeCodec;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.Links;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.NumberCodec;
import io.distfs.rules.row.Records;
import io.distfs.rules.row.StoredSettings;
import io.distfs.rules.row.Table;
import io.distfs.rules.row.UsageAmount;
import io.distfs.rules.row.UsageCount;
import io.distfs.rules.row.UsageRow;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.setting.SettingsOwner;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;

/** Recounts {@link Table#USAGE}, one directory at a time to bound memory. One run. */
final class UsageCheck {
  private final Inspection inspection;
  private final Records records;
  private final MetaReader reader;
  private final Map<SettingsOwner, UsageAmount> accounts = new LinkedHashMap<>();

  private final Map<Total, UsageAmount> held = new LinkedHashMap<>();

  private record Total(int tag, SettingsOwner owner) {}

  UsageCheck(Inspection inspection) {
    this.inspection = inspection;
    this.records = inspection.records();
    this.reader = records.reader();
  }

  void run() {
    UsageCount count = UsageCount.read(reader);
    if (count != null) {
      inspection.each(
          Table.INODE,
          (key, value) ->
              inode(InodeCodec.decode(new InodeId(Keys.numberAt(key, 0)), value), count));
    }
    byte[] heldTotals = {HeldCharge.TOTAL_TAG};
    inspection.each(Table.USAGE, Keys.FIRST, heldTotals, this::row);
    accounts.forEach(this::compare);
    inspection.each(Table.USAGE, heldTotals, Keys.END, this::quotaRow);
    held.forEach(
        (total, counted) -> {
          if (!HeldCharge.total(reader, total.tag, total.owner).equals(counted)) {
            inspection.problem(
                "open removed files and further links of "
                    + total.owner
                    + " are counted as "
                    + counted);
          }
        });
  }

  private void quotaRow(byte[] key, byte[] value) {
    byte[] rest = Arrays.copyOfRange(key, 1, key.length);
    switch (key[0]) {
      case HeldCharge.TOTAL_TAG, HeldCharge.OPEN_TOTAL_TAG ->
          held.putIfAbsent(new Total(key[0], StoredSettings.owner(rest)), UsageAmount.ZERO);
      case GraceRow.TAG -> {
        GraceRow _ = GraceRow.decode(value);
        if (!new QuotaIndex().hasSoftLimit(reader, StoredSettings.owner(rest))) {
          throw new CorruptStateException("a grace period without a soft limit");
        }
      }
      case HeldCharge.INODE_TAG -> {
        HeldCharge charge = HeldCharge.decode(value);
        Inode inode = records.inode(new InodeId(Keys.numberAt(rest, 0)));
        if (inode == null || inode.nlink == 1 || !UsageAmount.of(inode).equals(charge.amount())) {
          throw new CorruptStateException(
              "the charge is not that of an inode with no name, or several");
        }
        for (int tag : charge.totalTags()) {
          charge
              .owners()
              .forEach(
                  owner -> held.merge(new Total(tag, owner), charge.amount(), UsageAmount::plus));
        }
      }
      default -> throw new CorruptStateException("unknown kind of row " + key[0]);
    }
  }

  private void inode(Inode inode, UsageCount count) {
    UsageRow.accounts(inode)
        .forEach(account -> accounts.merge(account, count.charge(inode), UsageAmount::plus));
    Relations relations = inspection.relations();
    long id = inode.id.value();
    if (inode.isDirectory() && (relations.usage.isSuspect(id) || relations.links.isSuspect(id))) {
      compare(SettingsOwner.of(inode.id), children(inode.id, count));
    }
  }

  private UsageAmount children(InodeId directory, UsageCount count) {
    UsageAmount sum = UsageAmount.ZERO;
    try (MetaReader.Cursor cursor =
        reader.scan(Table.COOKIE, Keys.of(directory), Keys.after(directory))) {
      while (cursor.next()) {
        long cookie = Keys.numberAt(cursor.key(), Long.BYTES);
        Inode child = records.inode(DentryCodec.decodeCookie(cookie, cursor.value()).inode());
        if (child != null && Links.isPrimary(child, directory, cookie)) {
          sum = sum.plus(count.charge(child));
          if (child.isDirectory()) {
            sum = sum.plus(UsageRow.read(reader, SettingsOwner.of(child.id)).passedUp());
          }
        }
      }
    }
    return sum;
  }

  private void row(byte[] key, byte[] value) {
    Keys.checkLength(key, 1 + Long.BYTES);
    if (key[0] == UsageRow.BACKLOG_TAG) {
      NumberCodec.checkPresence(value);
      return;
    }
    SettingsOwner owner = StoredSettings.owner(key);
    InodeId id = new InodeId(owner.id());
    if (!UsageRow.decode(value).pending().isZero()
        && reader.get(Table.USAGE, UsageRow.backlogKey(id)) == null) {
      inspection.problem("pending usage of " + owner + " is not in the backlog");
    }
    if (owner.kind() != SettingsOwner.Kind.DIRECTORY) {
      accounts.putIfAbsent(owner, UsageAmount.ZERO);
    } else if (records.inode(id) == null) {
      compare(owner, UsageAmount.ZERO);
    }
  }

  private void compare(SettingsOwner owner, UsageAmount counted) {
    UsageAmount kept = UsageRow.read(reader, owner).total();
    if (!kept.equals(counted)) {
      inspection.problem("usage of " + owner + " is kept as " + kept + ", counted " + counted);
    }
  }
}
