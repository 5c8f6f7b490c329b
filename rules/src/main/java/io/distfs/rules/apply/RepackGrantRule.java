package io.distfs.rules.apply;

import io.distfs.rules.row.Counters;
import io.distfs.rules.row.Refusal;
import io.distfs.rules.row.RepackGrant;
import io.distfs.shared.error.Errno;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Result;

/** Opens and uses the two {@link RepackGrant}s of the leader. Stateless. */
final class RepackGrantRule {

  private RepackGrantRule() {}

  /** The key says which of the two grants. */
  static Result open(Transition transition, byte[] key) {
    Counters counters = transition.counters();
    Refusal.when(counters.nextBlock > Long.MAX_VALUE - Mutation.GRANT_MAX, Errno.ENOSPC);
    long first = counters.nextBlock;
    counters.nextBlock += Mutation.GRANT_MAX;
    new RepackGrant(first, counters.nextBlock).store(transition.transaction(), key);
    return new Result.Granted(first, Mutation.GRANT_MAX);
  }

  /** Closes an ID and all below it; ESTALE unless it was open. */
  static void use(Transition transition, byte[] key, BlockId block) {
    RepackGrant grant = RepackGrant.read(transition.transaction(), key);
    Refusal.when(!grant.contains(block), Errno.ESTALE);
    new RepackGrant(block.value() + 1, grant.end()).store(transition.transaction(), key);
  }
}
