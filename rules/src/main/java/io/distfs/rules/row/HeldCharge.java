package io.distfs.rules.row;

import io.distfs.shared.id.InodeId;
import io.distfs.shared.setting.SettingsOwner;
import java.util.ArrayList;
import java.util.List;

/**
 * What an inode without a name still counts for: all its quotas while it is open, and those that
 * cover the trash while it waits for that. Other orphans count for nothing, so that a removal gives
 * quota back at once. A file with hard links under separate quotas has one too, for those that do
 * not cover its primary link. From feature level 15. Immutable.
 *
 * @param owners those with a limit. They are stored, since the directory may be removed too
 */
public record HeldCharge(boolean isOpen, UsageAmount amount, List<SettingsOwner> owners) {
  public static final HeldCharge NONE = new HeldCharge(false, UsageAmount.ZERO, List.of());

  /** In {@link Table#USAGE}, before an owner's key: the sum of its charges. */
  public static final int TOTAL_TAG = 5;

  /** In {@link Table#USAGE}, before an inode: its charge. */
  public static final int INODE_TAG = 7;

  /** As {@link #TOTAL_TAG}, of the charges for open files alone. */
  public static final int OPEN_TOTAL_TAG = 8;

  private static final int VERSION = 1;

  public static HeldCharge read(MetaReader reader, InodeId inode) {
    byte[] value = reader.get(Table.USAGE, Keys.tagged(INODE_TAG, inode.value()));
    return value == null ? NONE : decode(value);
  }

  /** One of an owner's two totals. */
  public static UsageAmount total(MetaReader reader, int tag, SettingsOwner owner) {
    byte[] value = reader.get(Table.USAGE, UsageRow.key(tag, owner));
    return value == null ? UsageAmount.ZERO : UsageRow.decode(value).total();
  }

  public void store(MetaTransaction transaction, InodeId inode) {
    byte[] key = Keys.tagged(INODE_TAG, inode.value());
    if (owners.isEmpty()) {
      transaction.delete(Table.USAGE, key);
    } else {
      transaction.put(Table.USAGE, key, encode());
    }
  }

  /** The totals that it is part of. */
  public List<Integer> totalTags() {
    return isOpen ? List.of(TOTAL_TAG, OPEN_TOTAL_TAG) : List.of(TOTAL_TAG);
  }

  public byte[] encode() {
    ValueWriter out = new ValueWriter(VERSION, (1 + Long.BYTES) * (1 + owners.size()));
    out.u8(isOpen ? 1 : 0).i64(amount.bytes());
    owners.forEach(owner -> out.u8(owner.kind().tag()).i64(owner.id()));
    return out.toBytes();
  }

  public static HeldCharge decode(byte[] value) {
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
