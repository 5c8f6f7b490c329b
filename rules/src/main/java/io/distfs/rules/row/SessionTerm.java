package io.distfs.rules.row;

import io.distfs.shared.fs.Timestamp;
import org.jspecify.annotations.Nullable;

/**
 * How long a silent session is kept, by whichever server leads: two that differ could give one lock
 * to two mounts. A row of {@link Table#META}. Immutable.
 *
 * @param millis what mounts are told since then
 * @param before what they were told before
 */
public record SessionTerm(long millis, long before, Timestamp since) {
  private static final int VERSION = 1;
  private static final int BYTES = 4 * Long.BYTES;
  private static final long MILLIS_PER_SECOND = 1000;

  /** What the servers have agreed on, or null if they have not yet. */
  public static @Nullable SessionTerm read(MetaReader reader) {
    byte @Nullable [] value = reader.get(Table.META, Keys.META_SESSION_TERM);
    return value == null ? null : decode(value);
  }

  public static SessionTerm decode(byte[] value) {
    ValueReader in = new ValueReader("session time-out", VERSION, value);
    SessionTerm term = new SessionTerm(in.i64(), in.i64(), in.time());
    in.end();
    return term;
  }

  public void store(MetaTransaction transaction) {
    ValueWriter out = new ValueWriter(VERSION, BYTES);
    out.i64(millis).i64(before).time(since);
    transaction.put(Table.META, Keys.META_SESSION_TERM, out.toBytes());
  }

  /** Milliseconds to keep one now: who was told a longer time counts on it until that ends. */
  public long kept(Timestamp now) {
    boolean mayCountOnMore = now.seconds() - since.seconds() <= before / MILLIS_PER_SECOND + 1;
    return mayCountOnMore ? Math.max(millis, before) : millis;
  }
}
