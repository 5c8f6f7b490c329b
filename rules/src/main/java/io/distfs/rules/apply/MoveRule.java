package io.distfs.rules.apply;

import io.distfs.rules.row.BlockRecord;
import io.distfs.rules.row.BlockRow;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.Refusal;
import io.distfs.rules.row.RepackGrant;
import io.distfs.rules.row.ServerStates;
import io.distfs.rules.row.StoreRecord;
import io.distfs.rules.row.StoreTable;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.ShardPlacement;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Location;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.fs.Stripe;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.Result;
import io.distfs.shared.message.StorageChange;
import io.distfs.shared.message.StoreChange;
import java.util.List;

/**
 * Swaps the form of blocks. Stateless.
 *
 * <p><b>The old form is deleted only by the entry that records a complete new one, verified since
 * the row got its current version.</b> As in {@link ReplicaInvariant}, the cluster is checked as it
 * is at the commit.
 */
final class MoveRule {
  private MoveRule() {}

  static Result change(Transition transition, StorageChange change) {
    return switch (change) {
      case StorageChange.GrantMoves _ -> RepackGrantRule.open(transition, Keys.META_MOVE_GRANT);
      case StorageChange.MoveBlocks batch -> moveAll(transition, batch);
      case StoreChange ofStore -> StoreRule.change(transition, ofStore);
    };
  }

  private static Result moveAll(Transition transition, StorageChange.MoveBlocks batch) {
    requireOwnIds(batch);
    Refusal.when(
        !RepackGrant.ofMoves(transition.transaction()).contains(new BlockId(batch.firstId())),
        Errno.ESTALE);
    RepackGrantRule.use(transition, Keys.META_MOVE_GRANT, new BlockId(batch.endId() - 1));
    batch.moves().forEach(move -> move(transition, move));
    return new Result.None();
  }

  /** Else the deletion of a refused form could hit a live one. */
  private static void requireOwnIds(StorageChange.MoveBlocks batch) {
    Refusal.when(batch.firstId() >= batch.endId(), Errno.EINVAL);
    long next = batch.firstId();
    for (StorageChange.Move move : batch.moves()) {
      BlockInfo target = move.target();
      Refusal.when(target.location().isMoved() && !target.servers().isEmpty(), Errno.EINVAL);
      switch (target.location()) {
        case Location.Replicated _ -> {}
        case Location.Stored stored -> {
          Refusal.when(!stored.object().block().equals(target.block()), Errno.EINVAL);
          next = take(batch, next, stored.object().ticket(), 1);
        }
        case Location.Shard _ -> throw new Refusal(Errno.EINVAL);
        case Location.Coded(Stripe stripe) -> {
          Refusal.when(
              !stripe.parent().equals(target.block())
                  || stripe.shardBytes() != stripe.code().shardBytes(target.length()),
              Errno.EINVAL);
          next = take(batch, next, stripe.first().value(), stripe.members().size());
        }
      }
    }
  }

  private static long take(StorageChange.MoveBlocks batch, long next, long first, int count) {
    Refusal.when(first < next || first > batch.endId() - count, Errno.EINVAL);
    return first + count;
  }

  private static void move(Transition transition, StorageChange.Move move) {
    BlockInfo target = move.target();
    BlockRecord old = transition.records().block(target.block());
    if (old == null) {
      Blocks.queueReplicas(transition, target, false);
    }
    if (old == null
        || !move.isVerified()
        || old.version() != move.version()
        || !isSafe(transition, old.info(), target)) {
      MovedBlocks.discard(
          transition, target, false); // new replicas of a live block are strays, and left to repair
      return;
    }
    swap(transition, old, target);
  }

  /** Completes a move that newer metadata had made, and that a recovery has undone. */
  static void relink(Transition transition, StoreChange.Relink relink) {
    StoreRule.requireScale(transition);
    Location.Stored found = relink.found();
    StoreRecord _ = StoreRule.existing(transition, found.store());
    BlockRecord old = transition.records().block(found.object().block());
    if (old != null
        && old.version() == relink.version()
        && new StoreTable(transition.transaction()).canRelink(found.store(), found.object())) {
      swap(transition, old, old.info().at(found, List.of()));
    }
  }

  private static void swap(Transition transition, BlockRecord old, BlockInfo target) {
    // Replicas get no grace period, in which the block could come back to their servers. Those
    // serve it anyway.
    Blocks.queueReplicas(transition, old.info(), false);
    MovedBlocks.release(transition, old.info(), true);
    MovedBlocks.acquire(transition, target);
    Blocks.put(transition, old.withRow(new BlockRow(target, old.version() + 1, List.of())));
  }

  private static boolean isSafe(Transition transition, BlockInfo old, BlockInfo target) {
    if (!old.resembles(target) || old.location() instanceof Location.Shard) {
      return false;
    }
    ClusterMap map = transition.cluster();
    List<ServerId> inService = ServerStates.read(transition.transaction()).inService(map);
    return switch (target.location()) {
      case Location.Replicated _ ->
          old.location().isMoved()
              && inService.containsAll(target.servers())
              && target.servers().size() >= Math.min(map.replicas(), map.servers().size());
      case Location.Coded(Stripe stripe) ->
          stripe.spare(inService::contains) == stripe.code().parity()
              && new ShardPlacement(map, stripe.code()).fits(stripe.servers());
      case Location.Stored stored ->
          stored.object().cluster().equals(map.cluster())
              && new StoreTable(transition.transaction()).find(stored.store()) != null;
      case Location.Shard _ -> false;
    };
  }

  /** ENODEV unless data could move to the class now. */
  static void requirePossible(Transition transition, StorageClass wanted) {
    if (wanted instanceof StorageClass.Coded code) {
      List<ServerId> inService =
          ServerStates.read(transition.transaction()).inService(transition.cluster());
      Refusal.when(!new ShardPlacement(transition.cluster(), code).fits(inService), Errno.ENODEV);
    } else if (wanted instanceof StorageClass.InStore store) {
      Refusal.when(
          StoreRule.existing(transition, store).store().access().options().isReadOnly(),
          Errno.ENODEV);
    }
  }
}
