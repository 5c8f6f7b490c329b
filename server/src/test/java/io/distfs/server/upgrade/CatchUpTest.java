package io.distfs.server.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.rules.row.Level;
import io.distfs.server.InProcessCluster;
import io.distfs.server.TestClient;
import io.distfs.server.cluster.DataFolder;
import io.distfs.server.metadata.MetadataState;
import io.distfs.server.raft.JRaftEngine;
import io.distfs.server.store.RocksDbMetaStore;
import io.distfs.server.store.StoreSettings;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.FeatureLevel;
import io.distfs.shared.message.Introduction;
import io.distfs.shared.transport.AdminCall;
import io.distfs.shared.transport.AdminRpcs;
import io.distfs.shared.transport.Greeting;
import io.distfs.shared.transport.Identity;
import io.distfs.shared.transport.ProtocolVersion;
import io.distfs.shared.wire.Empty;
import java.nio.file.Path;
import java.time.Duration;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A server whose state is below the level of the previous release. */
class CatchUpTest {
  private static final Identity PEER =
      Identity.server(new ClusterId(new UUID(1, 1)), new ServerId(2));

  private final CatchUp catchUp = new CatchUp(() -> Level.LEASES);

  private static Greeting peer(int version, Introduction.Log log, int level) {
    return new Greeting(PEER, new Introduction(log, new UUID(2, 2), level, "", false), version);
  }

  @Test
  void serversOfEarlierReleasesAreRefusedAndNamedUntilTheyAreUpgraded() {
    assertThat(catchUp.refusal(new Greeting(PEER, null, ProtocolVersion.LOWEST))).isNotNull();
    assertThat(catchUp.refusal(peer(ProtocolVersion.LOWEST, Introduction.Log.BEGUN, 15)))
        .isNotNull();
    assertThat(catchUp.protocolVersionFor(PEER)).isEqualTo(ProtocolVersion.HIGHEST);
    assertThat(catchUp.explain()).contains("server 2", "upgrade those servers", "upgrade --now");

    assertThat(catchUp.refusal(peer(ProtocolVersion.HIGHEST, Introduction.Log.BEGUN, 15))).isNull();
    assertThat(catchUp.explain()).doesNotContain("server 2");
    assertThat(catchUp.isDone()).isFalse();
  }

  @Test
  void serverThatIsMerelyBehindFollowsThePreviousRelease() {
    assertThat(
            catchUp.refusal(
                peer(ProtocolVersion.LOWEST, Introduction.Log.BEGUN, FeatureLevel.LOWEST_SERVED)))
        .isNull();

    assertThat(catchUp.isDone()).isTrue();
    assertThat(catchUp.protocolVersionFor(PEER)).isEqualTo(ProtocolVersion.LOWEST);
  }

  @Test
  void peerWithoutALogProvesNoLevel() {
    assertThat(catchUp.refusal(peer(ProtocolVersion.HIGHEST, Introduction.Log.NONE, Level.HIGHEST)))
        .isNull();

    assertThat(catchUp.isDone()).isFalse();
  }

  @Test
  void majorityRaisesTheLevelBeforeAnyClientIsServed(@TempDir Path folder) {
    try (InProcessCluster cluster = new InProcessCluster(folder).format(3, 0, Level.FIRST)) {
      cluster.ids().forEach(server -> beginAsAnEarlierRelease(cluster.data(server)));
      ServerId first = cluster.ids().getFirst();
      cluster.start(first);
      TestClient client = cluster.newClient();
      assertThat(client.cluster(cluster.address(first)).local().level()).isEqualTo(Level.FIRST);
      assertThatThrownBy(
              () ->
                  AdminCall.ask(
                      cluster.data(first).resolve("admin"),
                      AdminRpcs.BACKUP,
                      Empty.MESSAGE,
                      Duration.ofSeconds(30)))
          .hasMessageContaining("at feature level 0");
      assertThat(cluster.get(first, "/readyz")).contains("majority");

      cluster.start(cluster.ids().getLast());

      assertThat(client.cluster(cluster.address(cluster.leader())).local().level())
          .isEqualTo(FeatureLevel.LOWEST_SERVED);
      client.open();
      assertThat(client.create("file")).isNotNull();
    }
  }

  private static void beginAsAnEarlierRelease(Path directory) {
    try (DataFolder data = DataFolder.open(directory);
        RocksDbMetaStore store =
            RocksDbMetaStore.open(data.layout().meta(), StoreSettings.DEFAULT)) {
      JRaftEngine.prepare(
          data.layout().raft(), MetadataState.open(store, data.map(), data.level()));
      data.begin();
    }
  }
}
