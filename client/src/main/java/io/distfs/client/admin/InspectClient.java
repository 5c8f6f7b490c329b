package io.distfs.client.admin;

import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.inspect.Inspector;
import io.distfs.shared.inspect.Traffic;
import io.distfs.shared.transport.AdminRpcs;
import io.distfs.shared.transport.InspectRpcs;
import io.distfs.shared.wire.Empty;

/**
 * Inspects and evicts sessions, for the command line; not part of the supported API. Thread-safe;
 * every call blocks for a bounded time.
 */
public final class InspectClient {
  private final AdminClient client;

  /** Over a client that stays the caller's. */
  public InspectClient(AdminClient client) {
    this.client = client;
  }

  /** For the present leader; EHOSTDOWN if there is none. */
  public Inspector inspector() {
    HostPort leader = AdminClient.leader(client.clusterState()).address();
    return new Inspector(request -> client.ask(leader, InspectRpcs.INSPECT, request));
  }

  /** The requests that a server has served, and the bytes that it has sent and received. */
  public Traffic load(HostPort server) {
    return client.ask(server, InspectRpcs.SERVER_LOAD, Empty.MESSAGE);
  }

  /** Starts or continues an eviction, over an admin socket; true once the session has ended. */
  public boolean evict(SessionId session) {
    return client.askSocket(AdminRpcs.EVICT, session).isEmpty();
  }
}
