package io.distfs.rules.apply;

import io.distfs.rules.row.BlockRecord;
import io.distfs.rules.row.BlockRow;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.Refusal;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Result;
import java.util.List;

/** Copies of blocks were made or given up: their rows name other servers from now on. Stateless. */
final class PlaceRule {
  private PlaceRule() {}

  /** A row that has changed since, or is gone, stays as it is: who made the copy looks again. */
  static Result place(Transition transition, Mutation.PlaceBlocks wish) {
    // Proposed before the level was raised: it would bypass the version of the row.
    Refusal.when(transition.level() >= Level.SELF_HEALING, Errno.EAGAIN);
    for (Mutation.Placement placement : wish.placements()) {
      BlockRecord record = transition.records().block(placement.block());
      if (record != null && record.info().servers().equals(placement.before())) {
        place(transition, record, placement);
      }
    }
    return new Result.None();
  }

  private static void place(
      Transition transition, BlockRecord record, Mutation.Placement placement) {
    BlockInfo row = record.info();
    int wanted = row.replicasWanted();
    if (transition.level() >= Level.JOINING) { // clusters grow since
      wanted = Math.max(wanted, placement.after().size());
    }
    BlockInfo placed = row.withServers(placement.after(), wanted);
    Blocks.put(transition, record.withRow(new BlockRow(placed, 0, List.of())));
    for (ServerId server : placement.before()) {
      if (!placement.after().contains(server) && transition.cluster().server(server) != null) {
        Blocks.queueReclaim(transition, server, row.block());
      }
    }
  }
}
