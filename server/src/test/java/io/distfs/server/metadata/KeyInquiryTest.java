package io.distfs.server.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.apply.Clusters;
import io.distfs.rules.row.Level;
import io.distfs.server.security.KeyInquiry;
import io.distfs.server.security.KnownKeys;
import io.distfs.server.security.Neighbours;
import io.distfs.server.security.Whereabouts;
import io.distfs.server.store.RocksDbMetaStore;
import io.distfs.server.store.StoreSettings;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.key.KeyHolder;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.key.Token;
import io.distfs.shared.message.AccessChange;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.KeyedServer;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.transport.Lane;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.Payload;
import io.distfs.shared.transport.Reply;
import io.distfs.shared.transport.RpcClient;
import io.distfs.shared.wire.ClusterCodec;
import io.distfs.shared.wire.CommandCodec;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A server that was off while others were replaced, and knows one that was not. */
class KeyInquiryTest {
  private static final ServerId FOUR = new ServerId(4);

  @TempDir private Path folder;
  private final ScriptedRaft raft = new ScriptedRaft();
  private final Answers answers = new Answers();

  /** What each server says; others are down. */
  private static final class Answers implements RpcClient {
    private final Map<HostPort, ClusterState> states = new HashMap<>();

    @Override
    public CompletableFuture<Reply> call(
        HostPort to, Lane lane, MessageKind kind, Outgoing message, Duration deadline) {
      ClusterState state = states.get(to);
      return state == null || kind != MessageKind.CLUSTER
          ? CompletableFuture.failedFuture(new FsException(Errno.EHOSTDOWN, to + " is down"))
          : CompletableFuture.completedFuture(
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

  private static KeyedServer server(int number) {
    KeyId key = new KeyId(Token.sha256(ByteString.of("key " + number)));
    return new KeyedServer(new ServerId(number), new HostPort("10.0.0.1" + number, 7400), key);
  }

  private void answers(int number, long epoch, KeyedServer... keyed) {
    ClusterMap born = Clusters.ofThree();
    ClusterMap map =
        new ClusterMap(born.cluster(), epoch, born.created(), born.replicas(), born.servers());
    ClusterState.Local local =
        new ClusterState.Local(Level.HIGHEST, null, "", null, List.of(keyed));
    answers.states.put(
        server(number).address(),
        new ClusterState(map, new ServerId(number), null, List.of(), local));
  }

  private static void apply(MetadataState state, int number) {
    apply(state, server(number), "host" + number);
  }

  private static void apply(MetadataState state, KeyedServer server, String host) {
    int number = server.server().value();
    Command command =
        Command.system(
            new Mutation.Access(
                new AccessChange.AddServer(server.key(), server.server(), server.address(), host)));
    Batch batch =
        new Batch(Clusters.CREATED.plusSeconds(number), List.of(CommandCodec.encode(command)));
    assertThat(state.apply(number, BatchCodec.encode(batch))).isInstanceOf(Outcomes.class);
  }

  @Test
  void learnsWhoCameMeanwhileFromWhoKnowsMost() {
    try (RocksDbMetaStore store =
        RocksDbMetaStore.open(folder.resolve("meta"), StoreSettings.DEFAULT)) {
      MetadataState state = MetadataState.open(store, Clusters.ofThree(), Level.KEYS);
      KnownKeys keys = new KnownKeys(state, Neighbours.load(folder.resolve("neighbours.json")));
      for (int i = 1; i <= 3; i++) {
        apply(state, i);
      }
      HostPort here = Clusters.ofThree().servers().getFirst().address();
      Whereabouts.Own own = new Whereabouts.Own(new ServerId(1), here, server(1).address());
      Whereabouts whereabouts = new Whereabouts(own, null, state, keys);
      KeyInquiry inquiry = new KeyInquiry(raft, state, whereabouts, keys, answers);
      answers(2, 1, server(1), server(2), server(3)); // has been off as well
      answers(3, 7, server(1), server(3), server(4));

      inquiry.run();
      assertThat(keys.holder(server(4).key())).as("while there is a leader").isNull();
      raft.leader = null;
      Awaitility.await()
          .atMost(Duration.ofSeconds(10))
          .until(
              () -> {
                inquiry.run();
                return new KeyHolder.Server(FOUR).equals(keys.holder(server(4).key()));
              });
      assertThat(whereabouts.address(FOUR)).isEqualTo(server(4).address());
      assertThat(new KnownKeys(state, Neighbours.load(folder.resolve("neighbours.json"))).servers())
          .as("after a start")
          .contains(server(4));
    }
  }

  @Test
  void loopbackAddressThatANeighbourToldIsNotAnnounced() {
    try (RocksDbMetaStore store =
        RocksDbMetaStore.open(folder.resolve("meta"), StoreSettings.DEFAULT)) {
      MetadataState state = MetadataState.open(store, Clusters.ofThree(), Level.KEYS);
      KnownKeys keys = new KnownKeys(state, Neighbours.load(folder.resolve("neighbours.json")));
      List<ServerInfo> local = Clusters.ofThree().servers();
      KeyedServer beside =
          new KeyedServer(
              server(2).server(), new HostPort(server(1).address().host(), 7401), server(2).key());
      Whereabouts whereabouts =
          new Whereabouts(
              new Whereabouts.Own(server(1).server(), local.get(0).address(), server(1).address()),
              null,
              state,
              keys);
      keys.heard(List.of(server(1), beside));
      assertThat(whereabouts.address(beside.server())).isEqualTo(beside.address());
      answers.states.put(
          beside.address(),
          new ClusterState(
              Clusters.ofThree(),
              beside.server(),
              null,
              List.of(),
              new ClusterState.Local(Level.HIGHEST, null, "", null, List.of(server(1), beside))));
      raft.leader = null;
      KeyInquiry inquiry = new KeyInquiry(raft, state, whereabouts, keys, answers);
      Awaitility.await()
          .atMost(Duration.ofSeconds(10))
          .until(
              () -> {
                inquiry.run();
                return local.get(1).address().equals(whereabouts.address(beside.server()));
              });

      apply(state, server(1), "host");
      apply(state, beside, "host");

      assertThat(whereabouts.keyed()).containsExactly(server(1), beside);
    }
  }
}
