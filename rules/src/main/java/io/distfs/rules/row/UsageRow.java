package io.distfs.rules.row;

import io.distfs.shared.id.InodeId;
import io.distfs.shared.setting.SettingsOwner;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A row of {@link Table#USAGE}, keyed like the owner's settings. A row of zeros is not stored.
 *
 * @param total of a directory: its children, and what their rows have {@linkplain #passedUp passed
 *     up}
 * @param pending the part of a directory's total that its parent's does not include yet
 */
public record UsageRow(UsageAmount total, UsageAmount pending) {
  /** Starts the keys of the directories that were left with a pending part. */
  public static final int BACKLOG_TAG = 4;

  private static final int VERSION = 1;
  private static final UsageRow EMPTY = new UsageRow(UsageAmount.ZERO, UsageAmount.ZERO);

  public static UsageRow read(MetaReader reader, SettingsOwner owner) {
    byte[] value = reader.get(Table.USAGE, StoredSettings.key(owner));
    return value == null ? EMPTY : decode(value);
  }

  public static UsageRow decode(byte[] value) {
    ValueReader in = new ValueReader("usage", VERSION, value);
    UsageRow row =
        new UsageRow(new UsageAmount(in.i64(), in.i64()), new UsageAmount(in.i64(), in.i64()));
    in.end();
    return row;
  }

  /** The key of an owner's row of another kind. */
  public static byte[] key(int tag, SettingsOwner owner) {
    return ByteBuffer.allocate(2 + Long.BYTES)
        .put((byte) tag)
        .put(StoredSettings.key(owner))
        .array();
  }

  public void write(MetaTransaction transaction, SettingsOwner owner) {
    write(transaction, StoredSettings.key(owner));
  }

  public void write(MetaTransaction transaction, byte[] key) {
    if (total.isZero() && pending.isZero()) {
      transaction.delete(Table.USAGE, key);
    } else {
      ValueWriter out = new ValueWriter(VERSION, 4 * Long.BYTES);
      out.i64(total.bytes()).i64(total.files()).i64(pending.bytes()).i64(pending.files());
      transaction.put(Table.USAGE, key, out.toBytes());
    }
  }

  public UsageAmount passedUp() {
    return total.plus(pending.negated());
  }

  /** The user and the group that an inode is charged to. */
  public static List<SettingsOwner> accounts(Inode inode) {
    return List.of(SettingsOwner.user(inode.uid), SettingsOwner.group(inode.gid));
  }

  /** The directory that an inode is charged to; null for the root and for unlinked inodes. */
  public static @Nullable InodeId parent(@Nullable Inode inode) {
    return inode == null || inode.nlink == 0 || inode.parent == 0 || inode.id.equals(InodeId.ROOT)
        ? null
        : new InodeId(inode.parent);
  }

  public static byte[] backlogKey(InodeId directory) {
    return Keys.tagged(BACKLOG_TAG, directory.value());
  }

  public static MetaReader.Cursor backlog(MetaReader reader) {
    return reader.scan(Table.USAGE, Keys.tagged(BACKLOG_TAG, 0), Keys.tagged(BACKLOG_TAG + 1, 0));
  }
}
