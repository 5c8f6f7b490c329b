package io.distfs.rules.row;

import io.distfs.shared.fs.Extent;
import io.distfs.shared.id.InodeId;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Keys of {@link Table#HISTORY}. They sort like the live keys of one inode and table, and then by
 * version. Stateless.
 *
 * <pre>
 *   inode:8 | table:1 | rest of the live key | 0 | last:8
 * </pre>
 *
 * <p>The zero byte, which no name contains, keeps a name's versions ahead of longer names. {@code
 * last} is the newest snapshot that contained the row when it was replaced.
 */
public final class HistoryKey {
  private static final Set<Table> VERSIONED =
      Collections.unmodifiableSet(
          EnumSet.of(
              Table.INODE, Table.DENTRY, Table.COOKIE, Table.EXTENT, Table.INLINE, Table.XATTR));

  /** {@code SettingsRule} keeps the history of settings itself: their keys start with no inode. */
  private static final List<Table> KEPT =
      Stream.concat(VERSIONED.stream(), Stream.of(Table.SETTINGS)).toList();

  private static final int HEAD_BYTES = Long.BYTES + 1;
  private static final int TAIL_BYTES = 1 + Long.BYTES;

  private HistoryKey() {}

  public static boolean isVersioned(Table table) {
    return VERSIONED.contains(table);
  }

  public static byte[] of(Table table, byte[] liveKey, long last) {
    byte[] key = Arrays.copyOf(bound(table, liveKey), liveKey.length + 1 + TAIL_BYTES);
    BigEndian.putLong(key, key.length - Long.BYTES, last);
    return key;
  }

  /** Below all versions of this live key, and above those of lower keys. */
  public static byte[] bound(Table table, byte[] liveKey) {
    byte[] key = Arrays.copyOf(liveKey, liveKey.length + 1);
    key[Long.BYTES] = (byte) table.number();
    System.arraycopy(liveKey, Long.BYTES, key, HEAD_BYTES, liveKey.length - Long.BYTES);
    return key;
  }

  /** Above all rows of an inode in a table. */
  public static byte[] end(Table table, InodeId inode) {
    return Keys.afterPrefix(bound(table, Keys.of(inode)));
  }

  public static InodeId inode(byte[] key) {
    return new InodeId(Keys.numberAt(key, 0));
  }

  public static Table table(byte[] key) {
    for (Table table : KEPT) {
      if (key.length >= HEAD_BYTES + TAIL_BYTES && key[Long.BYTES] == table.number()) {
        return table;
      }
    }
    throw new CorruptStateException("malformed history key " + Keys.hex(key));
  }

  public static byte[] liveKey(byte[] key) {
    byte[] live = Arrays.copyOf(key, key.length - 1 - TAIL_BYTES);
    System.arraycopy(key, HEAD_BYTES, live, Long.BYTES, live.length - Long.BYTES);
    return live;
  }

  public static long last(byte[] key) {
    return Keys.numberAt(key, key.length - Long.BYTES);
  }

  /** The extent in a history row of {@link Table#EXTENT}. */
  public static Extent extent(byte[] key, byte[] value) {
    return SegmentCodec.decodeExtent(Keys.numberAt(key, HEAD_BYTES), value);
  }

  /** The key of the {@link Table#LINK} row that goes with a history row of {@link Table#COOKIE}. */
  public static byte[] link(byte[] key, byte[] value) {
    long cookie = Keys.numberAt(key, HEAD_BYTES);
    return Links.key(
        DentryCodec.decodeCookie(cookie, value).inode(), last(key), inode(key), cookie);
  }
}
