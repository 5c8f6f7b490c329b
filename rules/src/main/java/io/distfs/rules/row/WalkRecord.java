package io.distfs.rules.row;

import io.distfs.shared.fs.ByteString;
import io.distfs.shared.message.Walk;

/**
 * The stored progress of a {@link Walk}, a row of {@link Table#META}. Each walk defines its own
 * bytes. Immutable.
 *
 * @param position of the unfinished pass; empty if there is none
 * @param completedSeconds log time at which the last stored pass ended; 0 if none has
 * @param result of that pass
 */
public record WalkRecord(ByteString position, long completedSeconds, ByteString result) {
  /** Of a walk that has stored nothing. */
  public static final WalkRecord NONE = new WalkRecord(ByteString.EMPTY, 0, ByteString.EMPTY);

  private static final int VERSION = 1;

  public static WalkRecord read(MetaReader reader, Walk walk) {
    byte[] value = reader.get(Table.META, key(walk));
    return value == null ? NONE : decode(value);
  }

  public static WalkRecord decode(byte[] value) {
    ValueReader in = new ValueReader("progress of a walk", VERSION, value);
    WalkRecord record = new WalkRecord(in.bytes(), in.i64(), in.bytes());
    in.end();
    return record;
  }

  public boolean isUnfinished() {
    return position.length() > 0;
  }

  public void write(MetaTransaction transaction, Walk walk) {
    ValueWriter out =
        new ValueWriter(VERSION, 2 * Long.BYTES + position.length() + result.length());
    transaction.put(
        Table.META, key(walk), out.bytes(position).i64(completedSeconds).bytes(result).toBytes());
  }

  private static byte[] key(Walk walk) {
    return new byte[] {Keys.META_WALK_TAG, (byte) walk.tag()};
  }
}
