package io.distfs.rules.apply;

import io.distfs.rules.row.Keys;
import io.distfs.rules.row.Limits;
import io.distfs.rules.row.MetaTransaction;
import io.distfs.rules.row.ReclaimTable;
import io.distfs.rules.row.Refusal;
import io.distfs.rules.row.Table;
import io.distfs.shared.error.Errno;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Result;

/** A server has deleted what its reclaim queue told it to. Stateless. */
final class ReclaimRule {
  private ReclaimRule() {}

  /** Drops records up to the sequence; a bounded number, the leader says the rest again. */
  static Result done(Transition transition, Mutation.ReclaimDone wish) {
    MetaTransaction transaction = transition.transaction();
    boolean known = transition.isKnown(wish.server());
    long newest = ReclaimTable.newest(transaction, wish.server());
    Refusal.when(!known || wish.upTo() < 0 || wish.upTo() > newest, Errno.EINVAL);
    long oldest = ReclaimTable.oldest(transaction, wish.server());
    long last = Math.min(wish.upTo(), oldest + Limits.RECLAIMS_DROPPED_MAX - 1);
    for (long sequence = oldest; sequence <= last; sequence++) {
      transaction.delete(Table.RECLAIM, Keys.reclaim(wish.server(), sequence));
    }
    return new Result.None();
  }
}
