package io.distfs.server.upgrade;

import io.distfs.rules.query.AccessReader;
import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.SessionIdentity;
import io.distfs.server.metadata.MetadataState;
import io.distfs.server.setup.OwnAddress;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.inspect.Holder;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.message.FeatureLevel;
import io.distfs.shared.message.KnownKey;
import io.distfs.shared.transport.Request;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The leader's view of the clients that {@link FeatureLevel#SAFE_DEFAULTS} would lock out of a
 * server on their own machine, because they do not prove its local secret. Thread-safe.
 *
 * <p>A client is on a server's machine if it has no key, a key that a server has sponsored, or a
 * server's address. It counts even while it is not connected to that server, which may become the
 * leader.
 */
public final class LocalClients {
  /** Twice the number of sessions that can exist. */
  private static final int HEARD_MAX = 8192;

  private final MetadataState state;
  private final Map<SessionId, Sender> heard = new ConcurrentHashMap<>();
  private final Set<ServerId> unprovenServers = ConcurrentHashMap.newKeySet();

  /** Of a session's last request. */
  private record Sender(@Nullable KeyId key, boolean lacksProof, @Nullable InetAddress address) {}

  /**
   * What holds the next level back.
   *
   * @param names those that lack the proof, or are unresponsive and may
   * @param isComplete false while a session has yet to send this leader a request
   */
  record Unproven(List<String> names, boolean isComplete) {
    static final Unproven NONE = new Unproven(List.of(), true);
  }

  public LocalClients(MetadataState state) {
    this.state = state;
  }

  /** Notes a request of a session. */
  public void heard(SessionId session, Request request) {
    if (state.level() < FeatureLevel.SAFE_DEFAULTS) {
      if (heard.size() >= HEARD_MAX) {
        heard.clear();
      }
      heard.put(session, new Sender(request.key(), request.lacksProof(), request.address()));
    }
  }

  /** Notes a report: servers on one machine are each other's local clients. */
  public void heard(ServerId server, Request report) {
    if (report.lacksProof()) {
      unprovenServers.add(server);
    } else {
      unprovenServers.remove(server);
    }
  }

  /** The map must have the addresses at which other machines reach the servers. */
  Unproven lockedOutBy(int level, ClusterMap announced) {
    if (state.level() >= FeatureLevel.SAFE_DEFAULTS || level < FeatureLevel.SAFE_DEFAULTS) {
      return Unproven.NONE;
    }
    List<String> names = new ArrayList<>();
    unprovenServers.stream()
        .filter(server -> state.clusterMap().server(server) != null)
        .forEach(server -> names.add("server " + server));
    boolean isComplete = true;
    try (var snapshot = state.snapshot()) {
      StateFacts facts = new StateFacts(snapshot);
      AccessReader keys = new AccessReader(snapshot);
      Set<SessionId> stale = facts.staleSessions().keySet();
      for (SessionIdentity session : facts.sessions()) {
        Sender last = heard.get(session.session());
        boolean isAtServer = last != null && isAddressOfServer(announced, last.address());
        if (!isAtServer && !isOnServer(keys, last == null ? session.key() : last.key())) {
          continue;
        }
        if (last == null ? stale.contains(session.session()) : last.lacksProof()) {
          names.add(new Holder(session.session(), session.client()).toString());
        }
        isComplete &= last != null;
      }
    }
    return new Unproven(names, isComplete);
  }

  private static boolean isAddressOfServer(ClusterMap announced, @Nullable InetAddress address) {
    return address != null
        && announced.servers().stream()
            .anyMatch(server -> address.equals(OwnAddress.literal(server.address().host())));
  }

  private static boolean isOnServer(AccessReader keys, @Nullable KeyId key) {
    if (key == null) {
      return true;
    }
    KnownKey known = keys.key(key);
    return known != null && known.sponsor() != null;
  }
}
