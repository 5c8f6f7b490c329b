package io.distfs.rules.row;

import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads the rows of ascending inodes from one table. Where they follow one another it keeps its
 * cursor: a seek reads a block of every level of the store, and so costs more the larger that is.
 * Not thread-safe.
 */
public final class InodeRows implements AutoCloseable {
  private final MetaReader reader;
  private final Table table;
  private final byte[] end;
  private MetaReader.@Nullable Cursor cursor;

  /** The inode at whose first row the cursor stands; 0 if it stands elsewhere. */
  private long upcoming;

  /** Over the rows below a key. */
  public InodeRows(MetaReader reader, Table table, byte[] end) {
    this.reader = reader;
    this.table = table;
    this.end = end;
  }

  /**
   * Passes on the key and value of each row from an offset on. Returns false as soon as the visitor
   * does.
   */
  public boolean visit(long inode, long offset, BiPredicate<byte[], byte[]> visitor) {
    MetaReader.Cursor rows = cursor;
    boolean hasRow = true;
    if (rows == null || upcoming != inode || offset != 0) {
      close();
      rows = reader.scan(table, Keys.of(inode, offset), end);
      cursor = rows;
      hasRow = rows.next();
    }
    for (upcoming = 0; hasRow; hasRow = rows.next()) {
      byte[] key = rows.key();
      if (Keys.numberAt(key, 0) != inode) {
        upcoming = Keys.numberAt(key, 0);
        break;
      }
      if (!visitor.test(key, rows.value())) {
        return false;
      }
    }
    return true;
  }

  @Override
  public void close() {
    if (cursor != null) {
      cursor.close();
      cursor = null;
    }
  }
}
