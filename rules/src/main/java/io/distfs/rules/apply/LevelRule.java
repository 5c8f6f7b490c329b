package io.distfs.rules.apply;

import io.distfs.rules.row.ClusterMapCodec;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.LinkIndex;
import io.distfs.rules.row.MetaTransaction;
import io.distfs.rules.row.NumberCodec;
import io.distfs.rules.row.ReferenceBackfill;
import io.distfs.rules.row.Refusal;
import io.distfs.rules.row.Table;
import io.distfs.shared.error.Errno;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Result;

/** Raises the level, and writes anew what is stored otherwise from then on. Stateless. */
final class LevelRule {
  private LevelRule() {}

  static Result raise(Transition transition, Mutation.RaiseLevel wish) {
    int level = wish.level();
    if (level > Level.HIGHEST) {
      throw new IllegalStateException(
          "the cluster goes to level %d, and this program knows levels up to %d: install the version of the other servers"
              .formatted(level, Level.HIGHEST));
    }
    Refusal.when(level <= transition.level(), Errno.EINVAL);
    MetaTransaction transaction = transition.transaction();
    transaction.put(Table.META, Keys.META_FORMAT, NumberCodec.encode(Level.format(level)));
    transaction.put(
        Table.META, Keys.META_CLUSTER, ClusterMapCodec.encode(transition.cluster(), level));
    if (transition.level() < Level.DATA_SERVICES && level >= Level.DATA_SERVICES) {
      transaction.put(Table.META, Keys.META_LINK_INDEX, LinkIndex.start());
    }
    ReferenceBackfill.beginIfNeeded(
        transaction, transition.level(), level, transition.counters().blocks);
    return new Result.None();
  }
}
