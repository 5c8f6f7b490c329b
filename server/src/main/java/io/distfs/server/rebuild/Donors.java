package io.distfs.server.rebuild;

import io.distfs.server.cluster.DataFolder;
import io.distfs.server.cluster.FolderLayout;
import io.distfs.server.security.Neighbours;
import io.distfs.server.security.PeerClient;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Reasons;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.KeyedServer;
import io.distfs.shared.runtime.Futures;
import io.distfs.shared.runtime.Ordered;
import io.distfs.shared.runtime.Scheduler;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the servers that could give their metadata, without reading this server's. Stateless. */
final class Donors {
  private static final Logger LOG = LoggerFactory.getLogger(Donors.class);
  private static final Duration REQUEST_LIMIT = Duration.ofSeconds(5);

  private Donors() {}

  /** A server that responds. */
  record Donor(ServerId id, HostPort address, boolean isLeader) {}

  /** The other servers according to the small files of a data directory. */
  static Set<HostPort> recordedIn(FolderLayout layout, ServerId self) {
    List<KeyedServer> keyed = Neighbours.load(layout.neighbours()).servers();
    Map<ServerId, HostPort> addresses = new HashMap<>();
    if (keyed.isEmpty()) {
      DataFolder.firstMap(layout.root())
          .servers()
          .forEach(server -> addresses.put(server.id(), server.address()));
    }
    keyed.forEach(server -> addresses.put(server.server(), server.address()));
    addresses.remove(self);
    return Ordered.copyOf(addresses.values());
  }

  /**
   * Asks these servers, then those that they know. In order of their IDs, so that repeated attempts
   * continue the same download. Whatever responds under this server's ID is among them.
   */
  static List<Donor> find(PeerClient client, Set<HostPort> known) {
    Map<HostPort, ClusterState> responses = ask(client, known);
    Set<HostPort> further = new HashSet<>();
    for (ClusterState state : responses.values()) {
      client.learn(state.local().keyed());
      state.map().servers().stream()
          .filter(server -> !known.contains(server.address()))
          .forEach(server -> further.add(server.address()));
    }
    responses.putAll(ask(client, further));
    Map<ServerId, Donor> donors = new TreeMap<>();
    responses.forEach(
        (address, state) ->
            donors.put(
                state.answering(),
                new Donor(state.answering(), address, state.answering().equals(state.leader()))));
    return List.copyOf(donors.values());
  }

  private static Map<HostPort, ClusterState> ask(PeerClient client, Set<HostPort> servers) {
    Map<HostPort, CompletableFuture<ClusterState>> calls = new HashMap<>();
    servers.forEach(
        server ->
            calls.put(server, Scheduler.current().orTimeout(client.state(server), REQUEST_LIMIT)));
    Map<HostPort, ClusterState> responses = new HashMap<>();
    calls.forEach(
        (server, call) -> {
          Throwable failure = Futures.awaitFailure(call);
          if (failure == null) {
            responses.put(server, call.resultNow());
          } else {
            LOG.debug("{} does not respond: {}", server, Reasons.of(failure));
          }
        });
    return responses;
  }
}
