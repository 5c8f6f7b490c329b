package io.distfs.rules.row;

import org.jspecify.annotations.Nullable;

/**
 * The position of the initial count, a row of {@link Table#META}. Only inodes below it contribute
 * to the totals, so changes made during the count stay exact.
 *
 * @param next first inode that is not counted
 * @param visited inodes passed so far
 */
public record UsageCount(long next, long visited) {

  private static final int VERSION = 1;
  private static final long DONE = Long.MAX_VALUE;

  /** Null if counting has not started. */
  public static @Nullable UsageCount read(MetaReader reader) {
    byte[] value = reader.get(Table.META, Keys.META_USAGE);
    if (value == null) {
      return null;
    }
    ValueReader in = new ValueReader("usage count", VERSION, value);
    UsageCount count = new UsageCount(in.i64(), in.i64());
    in.end();
    return count;
  }

  /** Starts counting unless it has started. */
  public static UsageCount start(MetaTransaction transaction) {
    UsageCount count = read(transaction);
    if (count == null) {
      count = new UsageCount(0, 0);
      count.write(transaction);
    }
    return count;
  }

  public static UsageCount done(long visited) {
    return new UsageCount(DONE, visited);
  }

  public boolean isDone() {
    return next == DONE;
  }

  /** What an inode itself contributes to the totals. */
  public UsageAmount charge(Inode inode) {
    return inode.nlink > 0 && inode.id.value() < next ? UsageAmount.of(inode) : UsageAmount.ZERO;
  }

  public void write(MetaTransaction transaction) {
    transaction.put(
        Table.META,
        Keys.META_USAGE,
        new ValueWriter(VERSION, 2 * Long.BYTES).i64(next).i64(visited).toBytes());
  }
}
