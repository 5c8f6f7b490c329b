package io.distfs.shared.cluster;

import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.id.ServerId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Where the shards of a block may lie: on distinct servers, and with no more in one failure domain
 * than the code can lose. A cluster that is one domain is exempt from the latter. Pure.
 */
public record ShardPlacement(ClusterMap map, StorageClass.Coded code) {
  /** How many shards of one block these servers can take. */
  public int capacity(Collection<ServerId> servers) {
    return choose(List.copyOf(servers), Integer.MAX_VALUE).size();
  }

  /** Whether they can take all shards. */
  public boolean fits(Collection<ServerId> servers) {
    return capacity(servers) >= code.shards();
  }

  /**
   * One server for each shard, or fewer: the least used domain first, and otherwise in the order
   * given.
   */
  public List<ServerId> choose(List<ServerId> candidates) {
    return choose(candidates, code.shards());
  }

  private List<ServerId> choose(List<ServerId> candidates, int count) {
    List<ServerInfo> left =
        new ArrayList<>(
            candidates.stream()
                .distinct()
                .flatMap(id -> Stream.ofNullable(map.server(id)))
                .toList());
    boolean hasDomains =
        map.servers().stream().map(ServerInfo::failureDomain).distinct().count() > 1;
    List<ServerId> chosen = new ArrayList<>();
    for (int round = 0; !left.isEmpty() && (!hasDomains || round < code.parity()); round++) {
      Set<String> used = new HashSet<>();
      for (ServerInfo server : List.copyOf(left)) {
        if (server.failureDomain().isEmpty() || used.add(server.failureDomain())) {
          chosen.add(server.id());
          left.remove(server);
        }
      }
    }
    return List.copyOf(chosen.subList(0, Math.min(count, chosen.size())));
  }

  /** Why these servers do not {@linkplain #fits fit}, with the remedy. */
  public String refusal(Collection<ServerId> servers) {
    if (servers.size() >= code.shards()) {
      return "%s needs %d servers with at most %d in one failure domain, and the cluster has %d such; add domains, or use fewer data shards"
          .formatted(code, code.shards(), code.parity(), capacity(servers));
    }
    int parity = Math.min(code.parity(), servers.size() - 2);
    return "%s needs %d servers in service, and the cluster has %d; add servers, or use %s"
        .formatted(
            code,
            code.shards(),
            servers.size(),
            parity < 1
                ? StorageClass.REPLICAS
                : new StorageClass.Coded(servers.size() - parity, parity));
  }
}
