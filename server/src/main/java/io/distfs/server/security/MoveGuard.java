package io.distfs.server.security;

import io.distfs.server.cluster.ClusterService;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.transport.Greeting;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts a server's new address only if no other process responds with its ID at the current one.
 * A cloned machine has the key of its original, and would otherwise divert its traffic.
 * Thread-safe.
 */
public final class MoveGuard implements ClusterService.Directions {
  private static final Logger LOG = LoggerFactory.getLogger(MoveGuard.class);

  private final Whereabouts whereabouts;
  private final Function<HostPort, CompletableFuture<Greeting>> greet;
  private final Set<ServerId> checking = ConcurrentHashMap.newKeySet();

  /** Guards these addresses; {@code greet} must not block. */
  public MoveGuard(Whereabouts whereabouts, Function<HostPort, CompletableFuture<Greeting>> greet) {
    this.whereabouts = whereabouts;
    this.greet = greet;
  }

  @Override
  public ClusterMap seenHere() {
    return whereabouts.seenHere();
  }

  @Override
  public boolean said(ServerId server, HostPort place) {
    HostPort current = whereabouts.address(server);
    if (current == null || current.equals(place) || isAnnounced(server, place)) {
      return true;
    }
    if (checking.add(server)) {
      var _ =
          process(server, current)
              .thenAcceptBoth(
                  process(server, place),
                  (before, after) -> {
                    if (before.isEmpty() || before.equals(after)) {
                      whereabouts.said(server, place);
                    } else {
                      LOG.warn(
                          "server {} announces {} but still responds at {}: ignoring the new address, which is unreachable or belongs to a clone",
                          server,
                          place,
                          current);
                    }
                  })
              .whenComplete((_, _) -> checking.remove(server));
    }
    return false;
  }

  private boolean isAnnounced(ServerId server, HostPort place) {
    return whereabouts.keyed().stream()
        .anyMatch(known -> known.server().equals(server) && known.address().equals(place));
  }

  /** The incarnation that responds as that server at an address, if any does. */
  private CompletableFuture<OptionalLong> process(ServerId server, HostPort address) {
    return greet
        .apply(address)
        .handle(
            (greeting, _) ->
                greeting == null ? OptionalLong.empty() : greeting.incarnationOf(server));
  }
}
