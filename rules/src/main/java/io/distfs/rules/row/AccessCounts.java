package io.distfs.rules.row;

import org.jspecify.annotations.Nullable;

/**
 * How many tokens and keys there are, and the greatest number each has had; a row of {@link
 * Table#META}. Immutable.
 */
public record AccessCounts(int newestToken, int tokens, int newestKey, int keys) {
  private static final int VERSION = 1;
  private static final int BYTES = 4 * Integer.BYTES;
  private static final AccessCounts NONE = new AccessCounts(0, 0, 0, 0);

  public static AccessCounts read(MetaReader reader) {
    byte @Nullable [] value = reader.get(Table.META, Keys.META_ACCESS);
    if (value == null) {
      return NONE;
    }
    ValueReader in = new ValueReader("number of keys", VERSION, value);
    AccessCounts counts = new AccessCounts(in.i32(), in.i32(), in.i32(), in.i32());
    in.end();
    return counts;
  }

  public void write(MetaTransaction transaction) {
    ValueWriter out = new ValueWriter(VERSION, BYTES);
    out.i32(newestToken).i32(tokens).i32(newestKey).i32(keys);
    transaction.put(Table.META, Keys.META_ACCESS, out.toBytes());
  }

  public AccessCounts withNewToken() {
    return new AccessCounts(newestToken + 1, tokens + 1, newestKey, keys);
  }

  public AccessCounts withoutToken() {
    return new AccessCounts(newestToken, tokens - 1, newestKey, keys);
  }

  public AccessCounts withNewKey() {
    return new AccessCounts(newestToken, tokens, newestKey + 1, keys + 1);
  }

  public AccessCounts withoutKey() {
    return new AccessCounts(newestToken, tokens, newestKey, keys - 1);
  }
}
