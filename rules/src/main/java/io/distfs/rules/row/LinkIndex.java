package io.distfs.rules.row;

import org.jspecify.annotations.Nullable;

/**
 * The position of the pass that builds {@link Links} for an older filesystem: a row of {@link
 * Table#META} until the pass is done. Immutable.
 */
public final class LinkIndex {

  private static final int VERSION = 1;

  private final long entriesDone;
  private final byte[] nextKey;

  private LinkIndex(ValueReader in) {
    this.entriesDone = in.i64();
    this.nextKey = in.rest();
  }

  /** Null once the pass is done. */
  public static @Nullable LinkIndex read(MetaReader reader) {
    byte[] value = reader.get(Table.META, Keys.META_LINK_INDEX);
    return value == null
        ? null
        : new LinkIndex(new ValueReader("link index position", VERSION, value));
  }

  /** The row with which the pass begins. */
  public static byte[] start() {
    return position(0, Keys.FIRST);
  }

  /** Whether every file's primary entry and further links are recorded. */
  public static boolean isComplete(MetaReader reader) {
    return reader.get(Table.META, Keys.META_LINK_INDEX) == null;
  }

  /** An estimate that is 100 only when the pass is done. */
  public static int percent(MetaReader reader) {
    LinkIndex position = read(reader);
    return position == null
        ? 100
        : (int) Math.min(99, 100 * position.entriesDone / new Records(reader).counters().inodes);
  }

  /** The key in {@link Table#COOKIE} at which the pass continues. */
  public byte[] nextKey() {
    return nextKey.clone();
  }

  /** The row after so many further entries. */
  public byte[] advanced(int entries, byte[] continueAt) {
    return position(entriesDone + entries, continueAt);
  }

  private static byte[] position(long entries, byte[] nextKey) {
    return new ValueWriter(VERSION, Long.BYTES + nextKey.length)
        .i64(entries)
        .rest(nextKey)
        .toBytes();
  }
}
