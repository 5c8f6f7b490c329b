package io.distfs.server.namespace;

import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ServerId;
import java.util.List;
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
}
