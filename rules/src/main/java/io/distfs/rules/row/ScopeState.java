package io.distfs.rules.row;

import io.distfs.shared.fs.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * What all scoped keys share: a row of {@link Table#META} from the first scoped token on.
 * Immutable.
 *
 * @param moves how often a directory has changed its parent since. While it stays the same, so does
 *     the set of trees that a linked directory lies in
 * @param ticketSecret signs the tickets for blocks
 */
public record ScopeState(long moves, ByteString ticketSecret) {
  private static final int VERSION = 1;

  /** Null as long as no scoped token was made. */
  public static @Nullable ScopeState read(MetaReader reader) {
    byte[] value = reader.get(Table.META, Keys.META_SCOPES);
    return value == null ? null : decode(value);
  }

  public static ScopeState decode(byte[] value) {
    ValueReader in = new ValueReader("state of scopes", VERSION, value);
    return new ScopeState(in.i64(), ByteString.wrap(in.rest()));
  }

  /** Counts the move of a directory. */
  public static void countMove(MetaTransaction transaction) {
    ScopeState before = read(transaction);
    if (before != null) {
      new ScopeState(before.moves + 1, before.ticketSecret).write(transaction);
    }
  }

  public void write(MetaTransaction transaction) {
    ValueWriter out = new ValueWriter(VERSION, Long.BYTES + ticketSecret.length());
    transaction.put(Table.META, Keys.META_SCOPES, out.i64(moves).rest(ticketSecret).toBytes());
  }
}
