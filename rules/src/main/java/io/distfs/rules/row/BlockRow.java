package io.distfs.rules.row;

import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Location;
import io.distfs.shared.fs.Stripe;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ServerId;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Where a block's replicas are. Mounts see only {@code info}. Immutable.
 *
 * @param version raised whenever the server list or {@code bad} changes, or a deletion is queued
 * @param bad listed servers whose replica is missing or damaged
 */
public record BlockRow(BlockInfo info, long version, List<ServerId> bad) {
  public BlockRow {
    bad = List.copyOf(bad);
    if (!info.servers().containsAll(bad)) {
      throw new IllegalArgumentException(
          "bad replicas " + bad + " of a block on " + info.servers());
    }
  }

  /** The block's ID. */
  public BlockId block() {
    return info.block();
  }

  /** Whether the row lists the server, and does not mark its replica as bad. */
  public boolean isIntactOn(ServerId server) {
    return info.servers().contains(server) && !bad.contains(server);
  }

  /**
   * The row with that replica marked bad. Unchanged by a repeated report, which would starve the
   * repair.
   */
  public BlockRow withBad(ServerId server) {

    return isIntactOn(server)
        ? new BlockRow(info, version + 1, Stream.concat(bad.stream(), Stream.of(server)).toList())
        : this;
  }

  /** Whether the data can be read if only these servers count. A shard can also be decoded. */
  public boolean survivesOn(Predicate<ServerId> counts) {
    boolean hasReplica = info.servers().stream().filter(this::isIntactOn).anyMatch(counts);
    return switch (info.location()) {
      case Location.Replicated _ -> hasReplica;
      case Location.Stored stored -> !stored.isBad();
      case Location.Coded(Stripe stripe) -> stripe.spare(counts) >= 0;
      case Location.Shard(Stripe stripe) -> hasReplica || stripe.spare(counts) >= 0;
    };
  }

  /** Whether the block is moved, and no shard of it is bad or on another server than these. */
  public boolean isMovedWhole(Predicate<ServerId> counts) {
    return info.location() instanceof Location.Coded(Stripe stripe)
        ? stripe.spare(counts) == stripe.code().parity()
        : info.location().isMoved() && survivesOn(counts);
  }

  /** How many servers should hold the block under its ID, given the replication factor. */
  public int wanted(int replicas) {
    return info.location() instanceof Location.Replicated ? replicas : info.servers().size();
  }

  /** For a shard, the servers of the other shards; else none. */
  public List<ServerId> siblings() {
    return info.location() instanceof Location.Shard(Stripe stripe)
        ? stripe.servers().stream().filter(server -> !info.servers().contains(server)).toList()
        : List.of();
  }
}
