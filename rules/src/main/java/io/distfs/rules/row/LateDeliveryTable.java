package io.distfs.rules.row;

import io.distfs.shared.id.SessionId;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The rows of {@link Table#SESSION} that say which sessions may have missed the dirty changes of a
 * stale writer. The reader {@link SessionId#SYSTEM} stands for any session. Stateless.
 */
public final class LateDeliveryTable {
  private static final int VERSION = 1;

  private LateDeliveryTable() {}

  /** Whether a session's mount supports late delivery. */
  public static boolean isEnabled(MetaReader rows, SessionId session) {
    return rows.get(Table.SESSION, Keys.session(Keys.SESSION_LATE_TAG, session)) != null;
  }

  /** All sessions for which it {@link #isEnabled}. */
  public static Set<SessionId> enabled(MetaReader rows) {
    return scan(rows, Keys.SESSION_LATE_TAG).keySet();
  }

  /** The sequence of the last command by which an enabled session has released a lock, or 0. */
  public static long lastUnlock(MetaReader rows, SessionId session) {
    byte[] value = rows.get(Table.SESSION, Keys.session(Keys.SESSION_LATE_TAG, session));
    return value == null ? 0 : NumberCodec.decode(value);
  }

  public static void enable(MetaTransaction rows, SessionId session, long lastUnlock) {
    rows.put(
        Table.SESSION,
        Keys.session(Keys.SESSION_LATE_TAG, session),
        NumberCodec.encode(lastUnlock));
  }

  public static void disable(MetaTransaction rows, SessionId session) {
    rows.delete(Table.SESSION, Keys.session(Keys.SESSION_LATE_TAG, session));
  }

  /** Whether a reader may have missed changes that this writer has yet to deliver. */
  public static boolean isMissed(MetaReader rows, SessionId writer) {
    return rows.get(Table.SESSION, Keys.session(Keys.SESSION_MISSED_TAG, writer)) != null;
  }

  /** All writers for which {@link #isMissed} holds. */
  public static Set<SessionId> missed(MetaReader rows) {
    return scan(rows, Keys.SESSION_MISSED_TAG).keySet();
  }

  /** A fenced session gets no leases, and its commands are deferred. */
  public static boolean isFenced(MetaReader rows, @Nullable SessionState writer) {
    return writer != null && writer.staleSince() != null && isMissed(rows, writer.session());
  }

  /** Whether the writer's fence, now or when it is next stale, can only end with its session. */
  public static boolean hasConflict(MetaReader rows, SessionId writer) {
    byte[] value = rows.get(Table.SESSION, Keys.session(Keys.SESSION_MISSED_TAG, writer));
    return value != null && NumberCodec.decode(value) != 0;
  }

  public static void setMissed(MetaTransaction rows, SessionId writer, boolean hasConflict) {
    rows.put(
        Table.SESSION,
        Keys.session(Keys.SESSION_MISSED_TAG, writer),
        NumberCodec.encode(hasConflict ? 1 : 0));
  }

  /** Removes the writer from the rows of all its readers, too. */
  public static void clearMissed(MetaTransaction rows, SessionId writer) {
    if (!isMissed(rows, writer)) {
      return;
    }
    rows.delete(Table.SESSION, Keys.session(Keys.SESSION_MISSED_TAG, writer));
    for (SessionId reader : readersOf(rows, writer)) {
      Set<SessionId> writers = missedBy(rows, reader);
      writers.remove(writer);
      setMissedBy(rows, reader, writers);
    }
  }

  /** The writers whose changes a reader may have missed, as a new sorted set. */
  public static Set<SessionId> missedBy(MetaReader rows, SessionId reader) {
    byte[] value = rows.get(Table.SESSION, Keys.session(Keys.SESSION_READER_TAG, reader));
    return value == null ? new TreeSet<>() : decodeWriters(value);
  }

  public static void setMissedBy(MetaTransaction rows, SessionId reader, Set<SessionId> writers) {
    byte[] key = Keys.session(Keys.SESSION_READER_TAG, reader);
    if (writers.isEmpty()) {
      rows.delete(Table.SESSION, key);
    } else {
      ValueWriter out = new ValueWriter(VERSION, Long.BYTES * writers.size());
      writers.forEach(writer -> out.i64(writer.value()));
      rows.put(Table.SESSION, key, out.toBytes());
    }
  }

  /** Reads the rows of all readers: they are keyed for the check that each command makes. */
  public static Set<SessionId> readersOf(MetaReader rows, SessionId writer) {
    Map<SessionId, byte[]> readers = scan(rows, Keys.SESSION_READER_TAG);
    readers.values().removeIf(value -> !decodeWriters(value).contains(writer));
    return readers.keySet();
  }

  private static Set<SessionId> decodeWriters(byte[] value) {
    ValueReader in = new ValueReader("missed writers", VERSION, value);
    Set<SessionId> writers = new TreeSet<>();
    while (in.hasMore()) {
      writers.add(new SessionId(in.i64()));
    }
    return writers;
  }

  private static Map<SessionId, byte[]> scan(MetaReader rows, int tag) {
    Map<SessionId, byte[]> found = new TreeMap<>();
    try (MetaReader.Cursor cursor =
        rows.scan(Table.SESSION, Keys.tagged(tag, 0), Keys.tagged(tag + 1, 0))) {
      while (cursor.next()) {
        found.put(new SessionId(Keys.numberAt(cursor.key(), 1)), cursor.value());
      }
    }
    return found;
  }
}
