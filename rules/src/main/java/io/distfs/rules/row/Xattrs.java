package io.distfs.rules.row;

import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.ByteString;
import org.jspecify.annotations.Nullable;

/** Stored extended attributes of an inode and the accounts that go with them. Stateless. */
public final class Xattrs {
  private static final int VALUE_VERSION = 1;

  private Xattrs() {}

  public static @Nullable ByteString get(Records records, Inode inode, ByteString name) {
    byte[] value = inode.xattrBytes == 0 ? null : records.xattr(inode.id, name);
    return value == null ? null : decodeValue(value);
  }

  /** Sets or replaces it; false if it has that value. ENOSPC beyond what an inode may have. */
  public static boolean put(
      MetaTransaction transaction, Inode inode, ByteString name, ByteString value) {
    ByteString old = get(new Records(transaction), inode, name);
    if (old != null) {
      if (old.equals(value)) {
        return false;
      }
      count(inode, name, old, -1);
    }
    count(inode, name, value, 1);
    Refusal.when(
        inode.xattrBytes > Limits.XATTR_TOTAL_BYTES_MAX
            || inode.xattrListBytes > Limits.XATTR_LIST_BYTES_MAX,
        Errno.ENOSPC);
    transaction.put(Table.XATTR, Keys.xattr(inode.id, name), encodeValue(value));
    return true;
  }

  /** Removes it; false if there is none. */
  public static boolean remove(MetaTransaction transaction, Inode inode, ByteString name) {
    ByteString old = get(new Records(transaction), inode, name);
    if (old == null) {
      return false;
    }
    count(inode, name, old, -1);
    transaction.delete(Table.XATTR, Keys.xattr(inode.id, name));
    return true;
  }

  public static byte[] encodeValue(ByteString value) {
    return new ValueWriter(VALUE_VERSION, value.length()).rest(value).toBytes();
  }

  public static ByteString decodeValue(byte[] value) {
    return ByteString.wrap(new ValueReader("extended attribute", VALUE_VERSION, value).rest());
  }

  private static void count(Inode inode, ByteString name, ByteString value, int sign) {
    inode.xattrBytes += sign * (name.length() + value.length());
    inode.xattrListBytes += sign * (name.length() + 1);
  }
}
