package io.distfs.rules.apply;

import io.distfs.rules.row.BlockRow;
import io.distfs.rules.row.ServerStates;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Location;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.HealingChange;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a row's replicas may change. Besides {@link MoveRule}, no other code deletes a
 * replica of live data. Pure.
 *
 * <p><b>A replica is deleted only by the update that adds a just-verified one, or after the wanted
 * number of others were just verified.</b>
 *
 * <p>"Just" means since the row got its current version. An equal server list would not do: a
 * deletion may have been queued for the verified server in between. The cluster is checked as it is
 * at the commit, since the version shows neither a departing server nor a raised replication
 * factor.
 */
public final class ReplicaInvariant {
  private ReplicaInvariant() {}

  /**
   * An accepted update.
   *
   * @param deletions servers for which a deletion must be queued in the same log entry
   */
  public record Accepted(BlockRow row, List<ServerId> deletions) {}

  /** The effect of an update; null if it is stale or unsafe, and must be skipped. */
  public static @Nullable Accepted apply(
      BlockRow row, HealingChange.ReplicaUpdate update, ClusterMap map, ServerStates states) {
    List<ServerId> verified = update.verified().stream().distinct().toList();
    if (update.version() != row.version()
        || verified.isEmpty()
        || (!row.info().location().isMoved() && !Collections.disjoint(verified, update.dropped()))
        || verified.stream().anyMatch(id -> map.server(id) == null || states.of(id).leaving())) {
      return null;
    }
    // A server outside the map deletes nothing. Should it return, its replica is a stray.
    List<ServerId> deletions =
        update.dropped().stream().distinct().filter(id -> map.server(id) != null).toList();
    // A drained server may be removed at any moment, so its replica justifies no deletion.
    List<ServerId> lasting = verified.stream().filter(id -> states.of(id).acceptsBlocks()).toList();
    BlockInfo info = row.info();
    int replicas = row.wanted(map.replicas());
    if (info.location()
        .isMoved()) { // the servers have verified the moved form, and only strays can go
      return row.isMovedWhole(
              id -> map.server(id) != null && !states.of(id).out() && !states.of(id).leaving())
          ? new Accepted(new BlockRow(info, row.version() + 1, List.of()), deletions)
          : null;
    }
    long added = lasting.stream().filter(id -> !info.servers().contains(id)).count();
    if (deletions.size() > added && lasting.size() < replicas) {
      return null;
    }
    List<ServerId> servers =
        Stream.concat(info.servers().stream(), verified.stream())
            .distinct()
            .filter(id -> !update.dropped().contains(id))
            .toList();
    int serversMax = info.location() instanceof Location.Shard ? 1 : BlockInfo.REPLICAS_MAX;
    if (servers.size() > serversMax || !Collections.disjoint(servers, row.siblings())) {
      return null;
    }
    List<ServerId> bad =
        row.bad().stream().filter(id -> servers.contains(id) && !verified.contains(id)).toList();
    int wanted = Math.max(replicas, servers.size());
    BlockInfo placed = info.withServers(servers, wanted);
    return new Accepted(new BlockRow(placed, row.version() + 1, bad), deletions);
  }
}
