package io.distfs.rules.row;

import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a command of a session touched that may go on changing it before the servers hear of it, in
 * {@link Table#SESSION} until the session says that this is over. So each leader knows whom to ask
 * before it tells anybody of these inodes. Immutable.
 */
public record Written(SessionId session, long sequence, List<InodeId> inodes) {
  private static final int VERSION = 1;

  public Written {
    inodes = List.copyOf(inodes);
  }

  public static void put(
      MetaTransaction transaction, SessionId session, long sequence, Collection<InodeId> inodes) {
    ValueWriter out = new ValueWriter(VERSION, Long.BYTES * inodes.size());
    inodes.forEach(inode -> out.i64(inode.value()));
    transaction.put(Table.SESSION, Keys.written(session, sequence), out.toBytes());
  }

  public static void forget(MetaTransaction transaction, SessionId session, long sequence) {
    transaction.delete(Table.SESSION, Keys.written(session, sequence));
  }

  public static void forgetAll(MetaTransaction transaction, SessionId session) {
    for (Written one : of(transaction, session)) {
      forget(transaction, session, one.sequence());
    }
  }

  public static Written decode(SessionId session, long sequence, byte[] value) {
    ValueReader in = new ValueReader("written inodes", VERSION, value);
    List<InodeId> inodes = new ArrayList<>();
    while (in.hasMore()) {
      inodes.add(new InodeId(in.i64()));
    }
    return new Written(session, sequence, inodes);
  }

  /** What a command touched; null if that is over, or it was none of this kind. */
  public static @Nullable Written read(MetaReader reader, SessionId session, long sequence) {
    byte[] value = reader.get(Table.SESSION, Keys.written(session, sequence));
    return value == null ? null : decode(session, sequence, value);
  }

  public static List<Written> of(MetaReader reader, SessionId session) {
    return range(reader, session.value(), session.value() + 1);
  }

  public static List<Written> all(MetaReader reader) {
    return range(reader, 0, Long.MAX_VALUE);
  }

  private static List<Written> range(MetaReader reader, long from, long to) {
    List<Written> found = new ArrayList<>();
    try (MetaReader.Cursor cursor =
        reader.scan(
            Table.SESSION,
            Keys.tagged(Keys.SESSION_WRITTEN_TAG, from),
            Keys.tagged(Keys.SESSION_WRITTEN_TAG, to))) {
      while (cursor.next()) {
        SessionId session = new SessionId(Keys.numberAt(cursor.key(), 1));
        found.add(decode(session, Keys.numberAt(cursor.key(), 1 + Long.BYTES), cursor.value()));
      }
    }
    return found;
  }
}
