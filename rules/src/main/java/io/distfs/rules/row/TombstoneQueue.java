package io.distfs.rules.row;

import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.SessionId;

/**
 * The sessions that have left a {@link Tombstone}, oldest first, in {@link Table#SESSION}. Purging
 * needs no scan, which would pass all deleted rows. An eviction deletes a tombstone and leaves its
 * entry. Immutable.
 *
 * <pre>
 *   17 | 0          first, end
 *   17 | position   session
 * </pre>
 *
 * @param first the position of the oldest entry, from 1
 * @param end the position of the next one
 */
public record TombstoneQueue(long first, long end) {
  /** Of the row that holds this record. */
  public static final long BOUNDS_POSITION = 0;

  private static final int VERSION = 1;

  /** More than one, so that purging outpaces adding. */
  private static final int PURGED_MAX = 16;

  public static TombstoneQueue read(MetaReader reader) {
    byte[] value = reader.get(Table.SESSION, key(BOUNDS_POSITION));
    if (value == null) {
      return new TombstoneQueue(1, 1);
    }
    ValueReader in = new ValueReader("queue of tombstones", VERSION, value);
    TombstoneQueue queue = new TombstoneQueue(in.i64(), in.i64());
    in.end();
    return queue;
  }

  /** Stores a new tombstone. The oldest one goes if there are too many. */
  public static void add(MetaTransaction rows, SessionId session, Tombstone tombstone) {
    TombstoneQueue queue = read(rows);
    tombstone.store(rows, session);
    rows.put(Table.SESSION, key(queue.end), NumberCodec.encode(session.value()));
    new TombstoneQueue(queue.first, queue.end + 1).store(rows);
    purge(rows, tombstone.ended());
  }

  /** Deletes a bounded number of tombstones that are too old or too many. */
  public static void purge(MetaTransaction rows, Timestamp now) {
    TombstoneQueue queue = read(rows);
    long first = queue.first;
    for (; first < Math.min(queue.end, queue.first + PURGED_MAX); first++) {
      SessionId session = at(rows, first);
      Tombstone oldest = Tombstone.read(rows, session);
      if (oldest != null && !oldest.isExpired(now) && queue.end - first <= Limits.TOMBSTONES_MAX) {
        break;
      }
      Tombstone.delete(rows, session);
      rows.delete(Table.SESSION, key(first));
    }
    if (first != queue.first) {
      new TombstoneQueue(first, queue.end).store(rows);
    }
  }

  /** The session at a position from {@link #first} to before {@link #end}. */
  public static SessionId at(MetaReader reader, long position) {
    byte[] value = reader.get(Table.SESSION, key(position));
    if (value == null) {
      throw new CorruptStateException("the queue of tombstones lacks position " + position);
    }
    return new SessionId(NumberCodec.decode(value));
  }

  private void store(MetaTransaction rows) {
    ValueWriter out = new ValueWriter(VERSION, 2 * Long.BYTES).i64(first).i64(end);
    rows.put(Table.SESSION, key(BOUNDS_POSITION), out.toBytes());
  }

  private static byte[] key(long position) {
    return Keys.tagged(Keys.SESSION_TOMBSTONE_QUEUE_TAG, position);
  }
}
