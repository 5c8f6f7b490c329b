package io.distfs.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.server.cluster.DataFolder;
import io.distfs.server.cluster.Formatter;
import io.distfs.server.recovery.OtherServers;
import io.distfs.server.recovery.Recovery;
import io.distfs.server.store.StoreSettings;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.error.Errno;
import io.distfs.shared.file.DirectoryTree;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.BlockPiece;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.VerifyReport;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two of three servers are lost for good, and the third goes on as a cluster of its own. */
class RecoveredClusterTest {
  private static final Duration SOON = Duration.ofSeconds(30);
  private static final ServerId LEFT = new ServerId(1);
  private static final List<ServerId> LOST = List.of(new ServerId(2), new ServerId(3));

  @AutoClose private InProcessCluster cluster;
  private final byte[] bytes = new byte[1 << 20];
  private SessionId session = SessionId.SYSTEM;
  private InodeId file = InodeId.ROOT;
  private BlockId block = new BlockId(1);

  @BeforeEach
  void fill(@TempDir Path folder) {
    new Random(1).nextBytes(bytes);
    cluster = new InProcessCluster(folder).format(3, 0).startAll();
    try (TestClient client = new TestClient(cluster.addresses())) {
      session = client.open();
      for (int i = 0; i < 20; i++) {
        client.writeInline(client.create("small" + i), "content " + i);
      }
      file = client.create("file");
      block = client.grantBlock();
      BlockPiece.Reply written = client.writeBlock(block, bytes, cluster.address(LEFT), LOST);
      assertThat(client.commit(file, block, bytes, written.forced(), 3).errno())
          .isEqualTo(Errno.OK);
      long index = client.mark();
      // What a server has not heard of is lost with the others.
      cluster.addresses().forEach(server -> client.verifyAt(server, index));
    }
  }

  private ClusterMap recover() {
    LOST.forEach(cluster::stop);
    cluster.stop(LEFT);
    try (DataFolder left = DataFolder.open(cluster.data(LEFT))) {
      return new Recovery(left, StoreSettings.DEFAULT).asNewCluster();
    }
  }

  @Test
  void everyFileIsThereAndNoNumberStandsForTwoThings() {
    ClusterMap map = recover();
    assertThat(map.cluster()).isNotEqualTo(cluster.map().cluster());
    cluster.start(LEFT);
    try (TestClient client = new TestClient(List.of(cluster.address(LEFT)))) {
      assertThat(client.open().value()).isGreaterThan(session.value() + (1L << 32));
      assertThat(client.blocks(file))
          .singleElement()
          .satisfies(row -> assertThat(row.block()).isEqualTo(block));
      assertThat(client.readBlock(cluster.address(LEFT), block, 0, bytes.length)).isEqualTo(bytes);
      assertThatThrownBy(() -> client.create("small7")).hasMessageContaining("EEXIST");
      assertThat(client.create("new").number()).isGreaterThan(file.number() + (1L << 32));
      BlockId next = client.grantBlock();
      assertThat(next.value()).isGreaterThan(block.value() + (1L << 32));
      BlockPiece.Reply written = client.writeBlock(next, bytes, cluster.address(LEFT), List.of());
      assertThat(client.commit(file, next, bytes, written.forced(), 3).errno()).isEqualTo(Errno.OK);
      assertThat(client.verifyAt(cluster.address(LEFT), client.mark()).problems()).isEmpty();
    }
    cluster.stop(LEFT);
    cluster.start(LEFT); // from its own log
    try (TestClient client = new TestClient(List.of(cluster.address(LEFT)))) {
      client.open();
      assertThatThrownBy(() -> client.create("new")).hasMessageContaining("EEXIST");
    }
  }

  @Test
  void aServerSaysHowFarItsLogGoesAndChangesNothing() {
    cluster.stopAll();
    for (ServerInfo server : cluster.map().servers()) {
      try (DataFolder one = DataFolder.open(cluster.data(server.id()))) {
        Recovery.Reach reach = new Recovery(one, StoreSettings.DEFAULT).reach();
        assertThat(reach.map().cluster()).isEqualTo(cluster.map().cluster());
        assertThat(reach.isWithoutLog()).isFalse();
        assertThat(reach.index()).isGreaterThan(20);
        assertThat(Instant.ofEpochSecond(reach.time().seconds()))
            .isBetween(Instant.now().minusSeconds(100), Instant.now().plusSeconds(1));
      }
    }
    cluster.startAll();
    try (TestClient client = new TestClient(cluster.addresses())) {
      client.open();
      client.create("after");
    }
  }

  @Test
  void aMajorityThatAnswersIsNoneThatIsLost() throws InterruptedException {
    cluster.stop(LEFT);
    Awaitility.await()
        .atMost(SOON)
        .untilAsserted(
            () ->
                assertThatThrownBy(this::requireMinority)
                    .hasMessageContaining("start it as usual"));
    LOST.forEach(cluster::stop);
    assertThat(requireMinority()).extracting(ServerInfo::id).isEqualTo(LOST);
  }

  private List<ServerInfo> requireMinority() throws InterruptedException {
    try (DataFolder left = DataFolder.open(cluster.data(LEFT))) {
      return OtherServers.requireMinority(
          left, new Recovery(left, StoreSettings.DEFAULT).members());
    }
  }

  /** As when the recovered server was partitioned while the command checked. */
  @Test
  void aWorkingQuorumKeepsServingBesideARecoveredMinority() {
    cluster.stop(LEFT);
    try (DataFolder left = DataFolder.open(cluster.data(LEFT))) {
      new Recovery(left, StoreSettings.DEFAULT).asNewCluster();
    }
    cluster.start(LEFT);
    for (ServerId server : LOST) {
      Awaitility.await()
          .atMost(SOON)
          .until(() -> Files.exists(cluster.data(server).resolve("survived")));
      assertThat(DataFolder.isEnded(cluster.data(server))).isFalse();
    }
    try (TestClient client = new TestClient(LOST.stream().map(cluster::address).toList())) {
      client.open();
      assertThat(client.create("after")).isNotEqualTo(file);
    }
  }

  /** As the lost ones do that were only away: with the same folder, or with nothing. */
  @Test
  void theOthersComeBackWithTheirBlocksOrAreReplaced() throws Exception {
    ClusterMap born = recover();
    cluster.start(LEFT);
    ServerId back = LOST.get(0);
    ServerId burnt = LOST.get(1);
    CompletableFuture<Throwable> end = new CompletableFuture<>();
    try (ServerAssembly lost = ServerAssembly.start(cluster.settings(back), end::complete)) {
      assertThat(lost.isReady()).isFalse();
      assertThat(end.get(SOON.toSeconds(), TimeUnit.SECONDS))
          .hasMessageContaining("was recovered as cluster " + born.cluster());
    }
    assertThatThrownBy(() -> DataFolder.open(cluster.data(back)))
        .hasMessageContaining("recover --join");

    ClusterState there;
    try (DataFolder joining = DataFolder.open(cluster.data(back), DataFolder.Purpose.JOIN)) {
      there = OtherServers.successor(joining, cluster.address(LEFT));
      new Recovery(joining, StoreSettings.DEFAULT).join(there);
    }
    cluster.start(back);
    DirectoryTree.delete(cluster.data(burnt));
    Formatter.format(cluster.data(burnt), born, there.local().level(), burnt);
    cluster.start(burnt);
    try (TestClient client = new TestClient(cluster.addresses())) {
      client.open();
      Awaitility.await()
          .atMost(SOON)
          .until(() -> client.cluster(cluster.address(LEFT)).map().servers().size() == 3);
      assertThat(client.cluster(cluster.address(LEFT)).map().servers())
          .extracting(ServerInfo::id)
          .containsExactlyInAnyOrder(LEFT, back, new ServerId(4));
      assertThat(client.readBlock(cluster.address(back), block, 0, bytes.length))
          .as("it was there all the time")
          .isEqualTo(bytes);
      Awaitility.await()
          .atMost(SOON)
          .until(() -> client.blocks(file).getFirst().servers().contains(new ServerId(4)));
      client.create("by three");
      long index = client.mark();
      assertThat(cluster.addresses())
          .extracting(server -> client.verifyAt(server, index))
          .allMatch(report -> report.problems().isEmpty())
          .extracting(VerifyReport::stateHash)
          .containsOnly(client.verifyAt(cluster.address(LEFT), index).stateHash());
    }
  }

  @Test
  void aServerThatHasLostItsLogGoesOnWithItsMetadata() throws Exception {
    cluster.stopAll();
    DirectoryTree.delete(cluster.data(LEFT).resolve("raft"));
    assertThatThrownBy(() -> cluster.start(LEFT)).hasMessageContaining("distfs-server recover");
    try (DataFolder left = DataFolder.open(cluster.data(LEFT), DataFolder.Purpose.RECOVER)) {
      Recovery recovery = new Recovery(left, StoreSettings.DEFAULT);
      assertThat(recovery.reach().isWithoutLog()).isTrue();
      recovery.asNewCluster();
    }
    cluster.start(LEFT);
    try (TestClient client = new TestClient(List.of(cluster.address(LEFT)))) {
      client.open();
      assertThatThrownBy(() -> client.create("small19")).hasMessageContaining("EEXIST");
    }
  }
}
