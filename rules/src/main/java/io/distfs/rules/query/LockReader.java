package io.distfs.rules.query;

import io.distfs.rules.row.Inode;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.Limits;
import io.distfs.rules.row.LockRow;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.NumberCodec;
import io.distfs.rules.row.Records;
import io.distfs.rules.row.Refusal;
import io.distfs.rules.row.Table;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.FileLock;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.HeldLock;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Granted locks as a view of the state has them. Stateless. */
public final class LockReader {
  private LockReader() {}

  /** All locks on an inode, in the order of their keys; at most {@link Limits#LOCKS_INODE_MAX}. */
  public static List<HeldLock> held(MetaReader reader, InodeId inode) {
    return rows(reader, inode).stream().map(LockRow::held).toList();
  }

  /** Whether a granted lock keeps the session from having this one. */
  public static boolean inTheWay(HeldLock held, SessionId session, FileLock wish) {
    return held.conflictsWith(session, wish);
  }

  /** The locked inode with the lowest number above the given one, or null. */
  public static @Nullable InodeId nextLocked(MetaReader reader, long after) {
    try (MetaReader.Cursor cursor = reader.scan(Table.LOCK, Keys.of(after + 1), Keys.END)) {
      return cursor.next() ? new InodeId(Keys.numberAt(cursor.key(), 0)) : null;
    }
  }

  /** How many locks a session holds. */
  public static long countOf(MetaReader reader, SessionId session) {
    byte[] count = reader.get(Table.LOCK_COUNT, Keys.of(session.value()));
    return count == null ? 0 : NumberCodec.decode(count);
  }

  static @Nullable HeldLock find(Records records, SessionId session, InodeId id, FileLock wish) {
    checkRange(wish);
    Inode inode = records.require(id);
    return firstConflict(rows(records.reader(), inode.id), session, wish);
  }

  public static List<LockRow> rows(MetaReader reader, InodeId inode) {
    return rows(reader, Keys.firstLock(inode), Keys.after(inode));
  }

  public static List<LockRow> rows(MetaReader reader, byte[] from, byte[] to) {
    List<LockRow> rows = new ArrayList<>();
    try (MetaReader.Cursor cursor = reader.scan(Table.LOCK, from, to)) {
      while (cursor.next()) {
        rows.add(LockRow.decode(cursor.key(), cursor.value()));
      }
    }
    return rows;
  }

  /** The one in the way that begins first, or null if none is. */
  public static @Nullable HeldLock firstConflict(
      List<LockRow> rows, SessionId session, FileLock wish) {
    HeldLock first = null;
    for (LockRow row : rows) {
      boolean sooner = first == null || row.lock().start() < first.lock().start();
      if (sooner && inTheWay(row.held(), session, wish)) {
        first = row.held();
      }
    }
    return first;
  }

  public static void checkRange(FileLock lock) {
    Refusal.when(!lock.hasValidRange(), Errno.EINVAL);
  }
}
