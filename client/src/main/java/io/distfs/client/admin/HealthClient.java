package io.distfs.client.admin;

import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.health.ClusterEvent;
import io.distfs.shared.health.Health;
import io.distfs.shared.health.HealthReport;
import io.distfs.shared.health.Observations;
import io.distfs.shared.maintenance.Activity;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.wire.EventCodec;
import io.distfs.shared.wire.HealthCodec;
import java.nio.ByteBuffer;
import java.util.List;

/** Asks a cluster for its health. Internal: not part of the supported client API. Stateless. */
public final class HealthClient {
  private HealthClient() {}

  /**
   * The history of events, oldest first, from the leader or without one from any server.
   *
   * @throws FsException EHOSTDOWN if no server responds; EOPNOTSUPP if it is too old
   */
  public static List<ClusterEvent> events(AdminClient client) {
    ClusterState state = client.clusterState();
    ServerInfo server = state.map().server(state.answering());
    if (server == null) {
      throw new FsException(
          Errno.EAGAIN,
          "server " + state.answering() + " has not joined yet; name another with --servers");
    }
    try {
      return EventCodec.decode(
          client.ask(server.address(), MessageKind.EVENTS, ByteBuffer.allocate(0)));
    } catch (FsException e) {
      if (e.errno() != Errno.EOPNOTSUPP) {
        throw e;
      }
      throw new FsException(
          Errno.EOPNOTSUPP,
          "server "
              + server.id()
              + " keeps no events: it is older than 0.3.0, or still waits for the other servers",
          e);
    }
  }

  /**
   * The leader's findings, or without one those of any server.
   *
   * @throws FsException EHOSTDOWN if no server responds
   */
  public static HealthReport ask(AdminClient client) {
    return ask(client, client.clusterState());
  }

  /** The findings of the server that has just returned this state. */
  public static HealthReport ask(AdminClient client, ClusterState state) {
    ServerInfo server = state.map().server(state.answering());
    try {
      if (server != null) {
        return HealthCodec.decodeReport(
            client.ask(server.address(), MessageKind.HEALTH, ByteBuffer.allocate(0)));
      }
    } catch (FsException e) {
      // The state suffices for older servers, and to say that there is no leader.
      if (e.errno() != Errno.EOPNOTSUPP && state.hasLeader()) {
        throw e;
      }
    }
    List<Activity> activities =
        state.hasLeader() ? new MaintenanceClient(client).status().activities() : List.of();
    return Health.evaluate(state, activities, Observations.NONE);
  }
}
