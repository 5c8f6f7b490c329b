package io.distfs.server.tier;

import io.distfs.rules.row.BlockRow;
import io.distfs.server.leader.Capacity;
import io.distfs.shared.cluster.ShardPlacement;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Location;
import io.distfs.shared.fs.ObjectId;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.fs.Stripe;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.ring.Ring;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntToLongFunction;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the servers for the moves of one batch. Refuses with EHOSTDOWN or ENOSPC. Pure; not
 * thread-safe.
 */
final class MoveTargets {
  private final Capacity capacity;
  private final RandomGenerator random;
  private final Map<ServerId, Integer> orders = new HashMap<>();
  private @Nullable Ring ring;

  MoveTargets(Capacity capacity, RandomGenerator random) {
    this.capacity = capacity;
    this.random = random;
  }

  /**
   * The block as it is to be.
   *
   * @param ids draws so many consecutive IDs, and returns the first
   */
  BlockInfo plan(BlockInfo block, StorageClass wanted, IntToLongFunction ids) {
    return switch (wanted) {
      case StorageClass.Replicas _ -> block.at(Location.REPLICATED, holders(block));
      case StorageClass.InStore store ->
          block.at(
              new Location.Stored(
                  store,
                  new ObjectId(
                      capacity.map().cluster(),
                      block.block(),
                      ids.applyAsLong(1),
                      random.nextLong()),
                  false),
              List.of());
      case StorageClass.Coded code ->
          block.at(new Location.Coded(stripe(block, code, ids)), List.of());
    };
  }

  /** The least busy holder, which reads from its own disk; else any server. */
  ServerId worker(BlockRow row) {
    ServerId worker =
        capacity.servers().stream()
            .min(
                Comparator.comparing((ServerId server) -> !row.isIntactOn(server))
                    .thenComparing(server -> orders.getOrDefault(server, 0)))
            .orElseThrow(() -> new FsException(Errno.EHOSTDOWN, "no server is in service"));
    orders.merge(worker, 1, Integer::sum);
    return worker;
  }

  private List<ServerId> holders(BlockInfo block) {
    if (capacity.isLow()) { // the rest belongs to writers
      throw new FsException(
          Errno.ENOSPC,
          "a server has under a tenth of its space free, too little to bring data back to replicas");
    }
    ring = ring == null ? Ring.of(capacity.map()) : ring;
    return capacity.holders(ring, block.block(), block.length());
  }

  private Stripe stripe(BlockInfo block, StorageClass.Coded code, IntToLongFunction ids) {
    ShardPlacement placement = new ShardPlacement(capacity.map(), code);
    if (!placement.fits(capacity.servers())) {
      throw new FsException(Errno.EHOSTDOWN, placement.refusal(capacity.servers()));
    }
    int shardBytes = code.shardBytes(block.length());
    List<ServerId> servers = placement.choose(capacity.shuffled(shardBytes, random));
    if (servers.size() < code.shards()) {
      throw new FsException(
          Errno.ENOSPC,
          "%s needs %d servers with free space, and has %d"
              .formatted(code, code.shards(), servers.size()));
    }
    return new Stripe(
        block.block(),
        new BlockId(ids.applyAsLong(code.shards())),
        code,
        shardBytes,
        servers.stream().map(server -> new Stripe.Member(server, 0, false)).toList());
  }
}
