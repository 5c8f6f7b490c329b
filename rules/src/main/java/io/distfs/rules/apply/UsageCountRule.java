package io.distfs.rules.apply;

import io.distfs.rules.row.InodeCodec;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.Table;
import io.distfs.rules.row.UsageCount;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Result;

/** Counts the usage of existing inodes, a bounded number per command. Stateless. */
final class UsageCountRule {
  static final int INODES_PER_COMMAND = 1024;

  private UsageCountRule() {}

  /** {@link Mutation.CountUsage}. */
  static Result advance(Transition transition) {
    UsageCount count = UsageCount.start(transition.transaction());
    boolean hadBacklog = transition.usage().resumeBacklog();
    if (!count.isDone()) {
      count = countNext(transition, count);
      count.write(transition.transaction());
      if (count.isDone()) {
        transition.quotas().limitsChanged(); // leases were granted by partial totals
      }
    }
    return new Result.Collected(0, hadBacklog || !count.isDone());
  }

  private static UsageCount countNext(Transition transition, UsageCount from) {
    try (MetaReader.Cursor cursor =
        transition.transaction().scan(Table.INODE, Keys.of(from.next()), Keys.END)) {
      int done = 0;
      for (; cursor.next(); done++) {
        InodeId id = new InodeId(Keys.numberAt(cursor.key(), 0));
        if (done == INODES_PER_COMMAND) {
          return new UsageCount(id.value(), from.visited() + done);
        }
        transition.usage().count(InodeCodec.decode(id, cursor.value()));
      }
      return UsageCount.done(from.visited() + done);
    }
  }
}
