package io.distfs.rules.row;

import io.distfs.shared.id.InodeId;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The directory entries of each file, by inode. The <em>primary</em> one is in the inode itself
 * ({@link Inode#parent}); each other one has a row in {@link Table#LINK}, as has each former entry
 * that {@code History} keeps. Stateless.
 *
 * <pre>
 *   inode:8 | last:8 | directory:8 | cookie:8
 * </pre>
 */
public final class Links {
  /** The {@code last} of an entry that still exists. */
  public static final long PRESENT = Long.MAX_VALUE;

  public static final int KEY_BYTES = 4 * Long.BYTES;

  private Links() {}

  /** Makes a further entry of a file its primary one. */
  public static void promote(
      MetaTransaction transaction, Inode child, InodeId directory, long cookie) {
    transaction.delete(Table.LINK, key(child.id, PRESENT, directory, cookie));
    transaction.put(
        Table.LINK,
        key(child.id, PRESENT, new InodeId(child.parent), child.parentCookie),
        NumberCodec.presence());
    child.parent = directory.value();
    child.parentCookie = cookie;
  }

  /** The rows of a file's entries but the primary one. */
  public static MetaReader.Cursor further(MetaReader reader, InodeId inode) {
    return reader.scan(Table.LINK, Keys.of(inode.value(), PRESENT), Keys.after(inode));
  }

  /** One of the entries that an inode has in a directory, or null. */
  public static @Nullable Dentry entryIn(Records records, Inode child, InodeId directory) {
    if (child.parent == directory.value()) {
      return records.entryAt(directory, child.parentCookie);
    }
    byte[] row =
        first(
            records.reader(),
            key(child.id, PRESENT, directory, 0),
            key(child.id, PRESENT, directory, Long.MAX_VALUE));
    return row == null ? null : records.entryAt(directory, cookie(row));
  }

  public static boolean isPrimary(Inode child, InodeId directory, long cookie) {
    return child.parent == directory.value() && child.parentCookie == cookie;
  }

  /** Searches forwards first, so that removing all links in order passes no deleted row twice. */
  public static byte @Nullable [] another(MetaReader reader, InodeId inode, byte[] own) {
    byte[] later = first(reader, own, Keys.after(inode));
    return later != null ? later : first(reader, Keys.of(inode.value(), PRESENT), own);
  }

  private static byte @Nullable [] first(MetaReader reader, byte[] from, byte[] to) {
    try (MetaReader.Cursor cursor = reader.scan(Table.LINK, from, to)) {
      return cursor.next() ? cursor.key() : null;
    }
  }

  public static byte[] key(InodeId inode, long last, InodeId directory, long cookie) {
    return ByteBuffer.allocate(KEY_BYTES)
        .putLong(inode.value())
        .putLong(last)
        .putLong(directory.value())
        .putLong(cookie)
        .array();
  }

  public static long last(byte[] key) {
    return Keys.numberAt(key, Long.BYTES);
  }

  public static InodeId directory(byte[] key) {
    return new InodeId(Keys.numberAt(key, 2 * Long.BYTES));
  }

  public static long cookie(byte[] key) {
    return Keys.numberAt(key, 3 * Long.BYTES);
  }
}
