package io.distfs.rules.query;

import io.distfs.rules.row.ServerStates;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Location;
import io.distfs.shared.fs.Stripe;
import io.distfs.shared.id.ServerId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/** Chooses the servers that read a moved block for clients. Any server can. Pure. */
public final class Gateways {
  private static final int COUNT_MIN = 3;

  private Gateways() {}

  /**
   * Holders of shards come first, and are enough that one is left while the block can be decoded.
   * Others take blocks in turn. Servers that are out come last.
   */
  public static List<ServerId> of(BlockInfo block, ClusterMap map, ServerStates states) {
    List<ServerId> servers = new ArrayList<>(map.servers().stream().map(ServerInfo::id).toList());
    Collections.rotate(servers, Math.floorMod(block.block().value(), servers.size()));
    int count = COUNT_MIN;
    if (block.location() instanceof Location.Coded(Stripe stripe)) {
      List<ServerId> holders = stripe.servers();
      servers.sort(Comparator.comparing(server -> !holders.contains(server)));
      count = Math.max(count, stripe.code().parity() + 1);
    }
    servers.sort(Comparator.comparing(server -> states.of(server).out()));
    return servers.stream().limit(count).toList();
  }
}
