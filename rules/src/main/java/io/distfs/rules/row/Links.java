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

  /** Reading so many links costs no more than avoiding it. The state machine depends on it. */
  public static final int FEW = 32;

  private static final int DISTANCE_FACTOR = 16;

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

  /** One of a file's further entries for each directory that has any, in the order of keys. */
  public static LinkGroups further(MetaReader reader, InodeId inode) {
    return LinkGroups.between(reader, Keys.of(inode.value(), PRESENT), Keys.after(inode));
  }

  /**
   * As {@link #further}; for a file with many links, by growing distance from a directory's number.
   * The directories of one tree are mostly created at about the same time.
   */
  public static LinkGroups near(MetaReader reader, Inode file, InodeId directory) {
    if (file.nlink <= FEW) {
      return further(reader, file.id);
    }
    long center = directory.value();
    LinkGroups groups = LinkGroups.between(reader, start(file, center), start(file, center + 1));
    for (long inner = 1; inner < InodeId.NUMBER_MAX; inner *= DISTANCE_FACTOR) {
      long outer = inner * DISTANCE_FACTOR;
      groups
          .then(start(file, center + inner), start(file, center + outer))
          .then(start(file, center - outer + 1), start(file, center - inner + 1));
    }
    return groups;
  }

  private static byte[] start(Inode file, long directory) {
    return key(file.id, PRESENT, new InodeId(Math.max(0, directory)), 0);
  }

  /** How many further entries a file has in a directory. It reads them all. */
  public static int countIn(MetaReader reader, Inode file, InodeId directory) {
    int count = 0;
    try (MetaReader.Cursor rows =
        reader.scan(
            Table.LINK, start(file, directory.value()), start(file, directory.value() + 1))) {
      while (rows.next()) {
        count++;
      }
    }
    return count;
  }

  /** One of the entries that an inode has in a directory, or null. */
  public static @Nullable Dentry entryIn(Records records, Inode child, InodeId directory) {
    if (child.parent == directory.value()) {
      return records.entryAt(directory, child.parentCookie);
    }
    byte[] row =
        records
            .reader()
            .firstKey(
                Table.LINK,
                key(child.id, PRESENT, directory, 0),
                key(child.id, PRESENT, directory, Long.MAX_VALUE));
    return row == null ? null : records.entryAt(directory, cookie(row));
  }

  public static boolean isPrimary(Inode child, InodeId directory, long cookie) {
    return child.parent == directory.value() && child.parentCookie == cookie;
  }

  /** Searches forwards first, so that removing all links in order passes no deleted row twice. */
  public static byte @Nullable [] another(MetaReader reader, InodeId inode, byte[] own) {
    byte[] later = reader.firstKey(Table.LINK, own, Keys.after(inode));
    return later != null
        ? later
        : reader.firstKey(Table.LINK, Keys.of(inode.value(), PRESENT), own);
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
