package io.distfs.server.repair;

import io.distfs.rules.row.BlockRow;
import io.distfs.shared.fs.Location;
import io.distfs.shared.fs.Stripe;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.StoreReport;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The actions in flight, at most one for each block, and each target's share of them. Not
 * thread-safe.
 */
final class Orders {
  /** Enough small blocks for a target to fsync them in groups while others are being committed. */
  static final int BLOCKS_MAX = 64;

  /** Enough large ones to keep a disk and a link busy. */
  static final long BYTES_MAX = 32L << 20;

  private final Set<BlockId> blocks = new HashSet<>();

  /**
   * One shard of each at a time: siblings that are planned together would pick the same server or
   * domain.
   */
  private final Set<BlockId> stripes = new HashSet<>();

  private final Map<ServerId, Integer> counts = new HashMap<>();
  private final Map<ServerId, Long> bytes = new HashMap<>();

  boolean has(BlockId block) {
    return blocks.contains(block);
  }

  /** Ignores the action's own size, or small blocks would starve a large, more urgent one. */
  boolean admits(Action action, Topology cluster) {
    return !stripes.contains(parentOf(action.row()))
        && cluster.nodes(action.targets()).stream().allMatch(this::hasCapacity);
  }

  /** The limits are those of one hard disk, and grow with the target's disks. */
  private boolean hasCapacity(Node target) {
    StoreReport store = target.store();
    int copies = store == null ? 1 : store.repairCopies();
    return counts.getOrDefault(target.id(), 0) < copies * BLOCKS_MAX
        && bytes.getOrDefault(target.id(), 0L) < copies * BYTES_MAX;
  }

  void begin(Action action) {
    blocks.add(action.block());
    stripes.add(parentOf(action.row()));
    book(action, 1);
  }

  void end(Action action) {
    blocks.remove(action.block());
    stripes.remove(parentOf(action.row()));
    book(action, -1);
  }

  int size() {
    return blocks.size();
  }

  private void book(Action action, int sign) {
    for (ServerId target : action.targets()) {
      counts.merge(target, sign, Integer::sum);
      bytes.merge(target, (long) sign * action.bytes(), Long::sum);
    }
  }

  /** For a shard its coded block, else the block itself. */
  static BlockId parentOf(BlockRow row) {
    return row.info().location() instanceof Location.Shard(Stripe stripe)
        ? stripe.parent()
        : row.block();
  }
}
