package io.distfs.server.namespace;

import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Result;
import org.jspecify.annotations.Nullable;

/**
 * The position of the initial count, a row of {@link Table#META}. Only inodes below it contribute
 * to the totals, so changes made during the count stay exact.
 *
 * @param next first inode that is not counted
 * @param visited inodes passed so far
 */
record UsageCount(long next, long visited) {
  static final int INODES_PER_COMMAND = 1024;

  private static final int VERSION = 1;
  private static final long DONE = Long.MAX_VALUE;

  /** Null if counting has not started. */
  static @Nullable UsageCount read(MetaReader reader) {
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
  static UsageCount start(MetaTransaction transaction) {
    UsageCount count = read(transaction);
    if (count == null) {
      count = new UsageCount(0, 0);
      count.write(transaction);
    }
    return count;
  }

  /** {@link Mutation.CountUsage}. */
  static Result advance(Transition transition) {
    UsageCount count = start(transition.transaction());
    boolean hadBacklog = transition.usage().resumeBacklog();
    if (!count.isDone()) {
      count = count.countNext(transition);
      count.write(transition.transaction());
      if (count.isDone()) {
        transition.quotas().limitsChanged(); // leases were granted by partial totals
      }
    }
    return new Result.Collected(0, hadBacklog || !count.isDone());
  }

  private UsageCount countNext(Transition transition) {
    try (MetaReader.Cursor cursor =
        transition.transaction().scan(Table.INODE, Keys.of(next), Keys.END)) {
      int done = 0;
      for (; cursor.next(); done++) {
        InodeId id = new InodeId(Keys.numberAt(cursor.key(), 0));
        if (done == INODES_PER_COMMAND) {
          return new UsageCount(id.value(), visited + done);
        }
        transition.usage().count(InodeCodec.decode(id, cursor.value()));
      }
      return new UsageCount(DONE, visited + done);
    }
  }

  boolean isDone() {
    return next == DONE;
  }

  /** What an inode itself contributes to the totals. */
  UsageAmount charge(Inode inode) {
    return inode.nlink > 0 && inode.id.value() < next ? UsageAmount.of(inode) : UsageAmount.ZERO;
  }

  private void write(MetaTransaction transaction) {
    transaction.put(
        Table.META,
        Keys.META_USAGE,
        new ValueWriter(VERSION, 2 * Long.BYTES).i64(next).i64(visited).toBytes());
  }
}
