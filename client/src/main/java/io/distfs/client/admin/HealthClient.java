package io.distfs.client.admin;

import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.health.Health;
import io.distfs.shared.health.HealthReport;
import io.distfs.shared.health.Observations;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.wire.HealthCodec;
import java.nio.ByteBuffer;
import java.util.List;

/** Asks a cluster for its health. Internal: not part of the supported client API. Stateless. */
public final class HealthClient {
  private HealthClient() {}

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
    return Health.evaluate(state, List.of(), Observations.NONE);
  }
}
