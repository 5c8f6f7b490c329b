package io.distfs.rules.row;

import io.distfs.shared.id.BlockId;

/**
 * The block IDs that compaction, or the moves between storage classes, may still use, {@code next
 * <= id < end}: a row of {@link Table#META}. IDs are used in ascending order, so a repeated or late
 * command finds its ID closed. Immutable.
 */
public record RepackGrant(long next, long end) {
  private static final int VERSION = 1;

  public static RepackGrant read(MetaReader reader) {
    return read(reader, Keys.META_REPACK_GRANT);
  }

  public static RepackGrant read(MetaReader reader, byte[] key) {
    byte[] value = reader.get(Table.META, key);
    return value == null ? new RepackGrant(0, 0) : decode(value);
  }

  public static RepackGrant decode(byte[] value) {
    ValueReader in = new ValueReader("repack grant", VERSION, value);
    RepackGrant grant = new RepackGrant(in.i64(), in.i64());
    in.end();
    return grant;
  }

  public boolean contains(BlockId block) {
    return block.value() >= next && block.value() < end;
  }

  public void store(MetaTransaction transaction, byte[] key) {
    transaction.put(
        Table.META, key, new ValueWriter(VERSION, 2 * Long.BYTES).i64(next).i64(end).toBytes());
  }

  public static RepackGrant ofMoves(MetaReader reader) {
    return read(reader, Keys.META_MOVE_GRANT);
  }
}
