package io.distfs.server.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.server.cluster.Formatter;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.key.NodeKey;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.ServerWish;
import io.distfs.shared.transport.AdminSocket;
import io.distfs.shared.transport.FreePort;
import io.distfs.shared.transport.Identity;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.Payload;
import io.distfs.shared.transport.RequestHandler;
import io.distfs.shared.transport.TransportServer;
import io.distfs.shared.wire.ClusterCodec;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A join by way of a server on the same machine. */
final class ServerBesideTest {
  @TempDir private Path directory;

  @ParameterizedTest
  @EnumSource(
      value = Errno.class,
      names = {"EAGAIN", "ETIMEDOUT"})
  void electionIsAFailureThatJoinWaitsOut(Errno failure) {
    HostPort address = FreePort.next();
    Path socket = directory.resolve("admin");
    ServerId id = new ServerId(1);
    ClusterMap map = Formatter.newCluster(List.of(address), 1, Instant.EPOCH);
    ClusterState state =
        new ClusterState(
            map, id, null, List.of(), new ClusterState.Local(0, null, socket.toString(), null));
    Map<MessageKind, RequestHandler> handlers =
        Map.of(
            MessageKind.CLUSTER,
            (request, responder) ->
                responder.reply(ClusterCodec.STATE.encode(state), Payload.empty()),
            MessageKind.ADMIN,
            (_, responder) -> responder.fail(failure, "no leader"));
    Identity identity = Identity.server(map.cluster(), id);
    NodeKey key = NodeKey.loadOrMake(directory.resolve("key"));
    ServerWish wish = new ServerWish(new UUID(0, 2), null, address, address, 0, null, false, null);

    try (TransportServer _ =
            TransportServer.bind(TransportServer.Settings.of(address), identity, handlers);
        AdminSocket _ = AdminSocket.bind(socket, identity, handlers)) {
      assertThatThrownBy(() -> new ServerBeside(address).ask(key, "machine", wish))
          .hasMessageContaining("no leader")
          .isInstanceOfSatisfying(
              FsException.class, e -> assertThat(e.errno()).isEqualTo(Errno.EHOSTDOWN));
    }
  }
}
