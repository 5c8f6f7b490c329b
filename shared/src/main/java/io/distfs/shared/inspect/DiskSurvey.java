package io.distfs.shared.inspect;

import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.error.Reasons;
import io.distfs.shared.health.DiskStatus;
import io.distfs.shared.health.Vitals;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.runtime.Futures;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The disks of a cluster, as each server reports its own. Needs no leader. Immutable.
 *
 * @param unknown why a server's disks are not listed
 * @param slow the paths of the disks that the leader finds slow
 */
public record DiskSurvey(
    Map<ServerId, List<DiskStatus>> disks,
    Map<ServerId, String> unknown,
    Map<ServerId, List<String>> slow) {
  /** Asks all servers at once, by a function that sends a VITALS request, and waits for them. */
  public static DiskSurvey take(
      ClusterState state, Function<HostPort, CompletableFuture<Vitals>> vitals) {
    Map<ServerId, CompletableFuture<Vitals>> requests = new TreeMap<>();
    Map<ServerId, List<String>> slow = new HashMap<>();
    for (ServerInfo server : state.map().servers()) {
      slow.put(server.id(), state.observation(server.id()).slowParts());
      requests.put(server.id(), vitals.apply(server.address()));
    }
    Map<ServerId, List<DiskStatus>> disks = new TreeMap<>();
    Map<ServerId, String> unknown = new TreeMap<>();
    requests.forEach(
        (server, request) -> {
          Throwable failure = Futures.awaitFailure(request);
          if (failure == null) {
            List<DiskStatus> own = request.resultNow().disks();
            if (own.isEmpty()) {
              unknown.put(server, "it reports none; it may be starting");
            } else {
              disks.put(server, own);
            }
          } else {
            unknown.put(server, Reasons.of(failure));
          }
        });
    return new DiskSurvey(
        Collections.unmodifiableMap(disks), Collections.unmodifiableMap(unknown), Map.copyOf(slow));
  }

  /** Whether a disk is far slower than its peers; false without a leader. */
  public boolean isSlow(ServerId server, DiskStatus disk) {
    return slow.getOrDefault(server, List.of()).contains(disk.path());
  }

  /** {@code distfs disks --json}. */
  public List<Map<String, Object>> json() {
    List<Map<String, Object>> rows = new ArrayList<>();
    disks.forEach((server, own) -> own.forEach(disk -> rows.add(json(server, disk))));
    return rows;
  }

  private Map<String, Object> json(ServerId server, DiskStatus disk) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("server", server.value());
    json.put("path", disk.path());
    json.put("state", disk.state().word());
    json.put("slow", isSlow(server, disk));
    json.put("usedBytes", disk.usedBytes());
    json.put("totalBytes", disk.totalBytes());
    json.put("detail", disk.detail());
    return json;
  }
}
