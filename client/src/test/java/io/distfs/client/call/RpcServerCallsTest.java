package io.distfs.client.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.key.Token;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.KeyedServer;
import io.distfs.shared.transport.Lane;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.Payload;
import io.distfs.shared.transport.Reply;
import io.distfs.shared.transport.RpcClient;
import io.distfs.shared.wire.ClusterCodec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class RpcServerCallsTest {
  private static final ServerId SERVER = new ServerId(1);
  private static final HostPort ADDRESS = new HostPort("10.0.0.11", 7400);

  /** A server that answers what it is asked for. */
  private record Answering(ClusterState state) implements RpcClient {
    @Override
    public CompletableFuture<Reply> call(
        HostPort to, Lane lane, MessageKind kind, Outgoing message, Duration deadline) {
      assertThat(kind).isEqualTo(MessageKind.CLUSTER);
      return CompletableFuture.completedFuture(
          new Reply(ClusterCodec.STATE.encode(state), Payload.empty()));
    }

    @Override
    public CompletableFuture<Void> post(
        HostPort to, Lane lane, MessageKind kind, Outgoing message, Duration deadline) {
      throw new AssertionError("not expected");
    }

    @Override
    public void close() {}
  }

  /** Or a mount would not believe a server that has come since. */
  @Test
  void whoAsksForTheClusterHearsOfItsServersKeys() {
    KeyedServer keyed =
        new KeyedServer(SERVER, ADDRESS, new KeyId(Token.sha256(ByteString.of("a key"))));
    ServerInfo server = new ServerInfo(SERVER, new UUID(0, 1), ADDRESS, 100, "");
    ClusterMap map =
        new ClusterMap(new ClusterId(new UUID(1, 1)), 1, new Timestamp(0, 0), 1, List.of(server));
    ClusterState.Local local = new ClusterState.Local(5, null, "", null, List.of(keyed));
    List<KeyedServer> heard = new ArrayList<>();
    try (RpcServerCalls calls =
        new RpcServerCalls(
            new Answering(new ClusterState(map, SERVER, SERVER, List.of(), local)),
            state -> {
              heard.addAll(state.local().keyed());
              return state;
            })) {
      assertThat(calls.cluster(ADDRESS, Duration.ofSeconds(1)).join().map()).isEqualTo(map);
    }
    assertThat(heard).containsExactly(keyed);
  }
}
