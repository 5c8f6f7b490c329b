package io.distfs.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.server.assembly.ServerSettings;
import io.distfs.server.cluster.DataFolder;
import io.distfs.server.cluster.Formatter;
import io.distfs.server.recovery.OtherServers;
import io.distfs.server.recovery.Recovery;
import io.distfs.server.store.StoreSettings;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.HostPort;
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
import io.distfs.shared.transport.FreePort;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two of three servers are lost for good, and the third goes on as a cluster of its own. */
class RecoveredClusterTest {
  private static final Duration SOON = Duration.ofSeconds(30);
  private static final ServerId LEFT = new ServerId(1);
  private static final List<ServerId> LOST = List.of(new ServerId(2), new ServerId(3));

  @TempDir private Path folder;
  private final List<HostPort> addresses =
      List.of(FreePort.next(), FreePort.next(), FreePort.next());
  private final ClusterMap old =
      Formatter.newCluster(addresses, 0, Instant.ofEpochSecond(1_700_000_000));
  private final TreeMap<ServerId, ServerAssembly> running = new TreeMap<>();
  private final byte[] bytes = new byte[1 << 20];
  private SessionId session = SessionId.SYSTEM;
  private InodeId file = InodeId.ROOT;
  private BlockId block = new BlockId(1);

  @BeforeEach
  void fill() {
    new Random(1).nextBytes(bytes);
    for (ServerInfo server : old.servers()) {
      Formatter.format(data(server.id()), old, server.id());
      start(server.id());
    }
    try (TestClient client = new TestClient(addresses)) {
      session = client.open();
      for (int i = 0; i < 20; i++) {
        client.writeInline(client.create("small" + i), "content " + i);
      }
      file = client.create("file");
      block = client.grantBlock();
      BlockPiece.Reply written = client.writeBlock(block, bytes, address(LEFT), LOST);
      assertThat(client.commit(file, block, bytes, written.forced(), 3).errno())
          .isEqualTo(Errno.OK);
      long index = client.mark();
      client.verifyAt(
          address(LEFT), index); // what a server has not heard of is lost with the others
    }
  }

  @AfterEach
  void stop() {
    running.values().forEach(ServerAssembly::close);
  }

  private Path data(ServerId server) {
    return folder.resolve(server.toString());
  }

  private HostPort address(ServerId server) {
    return Objects.requireNonNull(old.server(server)).address();
  }

  private void start(ServerId server) {
    ServerSettings settings = ServerSettings.of(data(server), address(server));
    running.put(server, ServerAssembly.start(settings, failure -> {}));
  }

  private void stop(ServerId server) {
    Objects.requireNonNull(running.remove(server)).close();
  }

  private ClusterMap recover() {
    LOST.forEach(this::stop);
    stop(LEFT);
    try (DataFolder left = DataFolder.open(data(LEFT))) {
      return new Recovery(left, StoreSettings.DEFAULT).asNewCluster();
    }
  }

  @Test
  void everyFileIsThereAndNoNumberStandsForTwoThings() {
    ClusterMap map = recover();
    assertThat(map.cluster()).isNotEqualTo(old.cluster());
    start(LEFT);
    try (TestClient client = new TestClient(List.of(address(LEFT)))) {
      assertThat(client.open().value()).isGreaterThan(session.value() + (1L << 32));
      assertThat(client.blocks(file))
          .singleElement()
          .satisfies(row -> assertThat(row.block()).isEqualTo(block));
      assertThat(client.readBlock(address(LEFT), block, 0, bytes.length)).isEqualTo(bytes);
      assertThatThrownBy(() -> client.create("small7")).hasMessageContaining("EEXIST");
      assertThat(client.create("new").number()).isGreaterThan(file.number() + (1L << 32));
      BlockId next = client.grantBlock();
      assertThat(next.value()).isGreaterThan(block.value() + (1L << 32));
      BlockPiece.Reply written = client.writeBlock(next, bytes, address(LEFT), List.of());
      assertThat(client.commit(file, next, bytes, written.forced(), 3).errno()).isEqualTo(Errno.OK);
      assertThat(client.verifyAt(address(LEFT), client.mark()).problems()).isEmpty();
    }
    stop(LEFT);
    start(LEFT); // from its own log
    try (TestClient client = new TestClient(List.of(address(LEFT)))) {
      client.open();
      assertThatThrownBy(() -> client.create("new")).hasMessageContaining("EEXIST");
    }
  }

  @Test
  void aServerSaysHowFarItsLogGoesAndChangesNothing() {
    running.keySet().stream().toList().forEach(this::stop);
    for (ServerInfo server : old.servers()) {
      try (DataFolder one = DataFolder.open(data(server.id()))) {
        Recovery.Reach reach = new Recovery(one, StoreSettings.DEFAULT).reach();
        assertThat(reach.map().cluster()).isEqualTo(old.cluster());
        assertThat(reach.isWithoutLog()).isFalse();
        assertThat(reach.index()).isGreaterThan(20);
        assertThat(Instant.ofEpochSecond(reach.time().seconds()))
            .isBetween(Instant.now().minusSeconds(100), Instant.now().plusSeconds(1));
      }
    }
    old.servers().forEach(server -> start(server.id()));
    try (TestClient client = new TestClient(addresses)) {
      client.open();
      client.create("after");
    }
  }

  @Test
  void aMajorityThatAnswersIsNoneThatIsLost() throws InterruptedException {
    stop(LEFT);
    Awaitility.await()
        .atMost(SOON)
        .untilAsserted(
            () ->
                assertThatThrownBy(this::requireMinority)
                    .hasMessageContaining("start it as usual"));
    LOST.forEach(this::stop);
    assertThat(requireMinority()).extracting(ServerInfo::id).isEqualTo(LOST);
  }

  private List<ServerInfo> requireMinority() throws InterruptedException {
    try (DataFolder left = DataFolder.open(data(LEFT))) {
      return OtherServers.requireMinority(
          left, new Recovery(left, StoreSettings.DEFAULT).members());
    }
  }

  /** As when the recovered server was partitioned while the command checked. */
  @Test
  void aWorkingQuorumKeepsServingBesideARecoveredMinority() {
    stop(LEFT);
    try (DataFolder left = DataFolder.open(data(LEFT))) {
      new Recovery(left, StoreSettings.DEFAULT).asNewCluster();
    }
    start(LEFT);
    for (ServerId server : LOST) {
      Awaitility.await().atMost(SOON).until(() -> Files.exists(data(server).resolve("survived")));
      assertThat(DataFolder.isEnded(data(server))).isFalse();
    }
    try (TestClient client = new TestClient(LOST.stream().map(this::address).toList())) {
      client.open();
      assertThat(client.create("after")).isNotEqualTo(file);
    }
  }

  /** As the lost ones do that were only away: with the same folder, or with nothing. */
  @Test
  void theOthersComeBackWithTheirBlocksOrAreReplaced() throws Exception {
    ClusterMap born = recover();
    start(LEFT);
    ServerId back = LOST.get(0);
    ServerId burnt = LOST.get(1);
    CompletableFuture<Throwable> end = new CompletableFuture<>();
    try (ServerAssembly lost =
        ServerAssembly.start(ServerSettings.of(data(back), address(back)), end::complete)) {
      assertThat(lost.isReady()).isFalse();
      assertThat(end.get(SOON.toSeconds(), TimeUnit.SECONDS))
          .hasMessageContaining("was recovered as cluster " + born.cluster());
    }
    assertThatThrownBy(() -> DataFolder.open(data(back))).hasMessageContaining("recover --join");

    ClusterState there;
    try (DataFolder joining = DataFolder.open(data(back), DataFolder.Purpose.JOIN)) {
      there = OtherServers.successor(joining, address(LEFT));
      new Recovery(joining, StoreSettings.DEFAULT).join(there);
    }
    start(back);
    DirectoryTree.delete(data(burnt));
    Formatter.format(data(burnt), born, there.local().level(), burnt);
    start(burnt);
    try (TestClient client = new TestClient(addresses)) {
      client.open();
      Awaitility.await()
          .atMost(SOON)
          .until(() -> client.cluster(address(LEFT)).map().servers().size() == 3);
      assertThat(client.cluster(address(LEFT)).map().servers())
          .extracting(ServerInfo::id)
          .containsExactlyInAnyOrder(LEFT, back, new ServerId(4));
      assertThat(client.readBlock(address(back), block, 0, bytes.length))
          .as("it was there all the time")
          .isEqualTo(bytes);
      Awaitility.await()
          .atMost(SOON)
          .until(() -> client.blocks(file).getFirst().servers().contains(new ServerId(4)));
      client.create("by three");
      long index = client.mark();
      assertThat(addresses)
          .extracting(server -> client.verifyAt(server, index))
          .allMatch(report -> report.problems().isEmpty())
          .extracting(VerifyReport::stateHash)
          .containsOnly(client.verifyAt(address(LEFT), index).stateHash());
    }
  }

  @Test
  void aServerThatHasLostItsLogGoesOnWithItsMetadata() throws Exception {
    running.keySet().stream().toList().forEach(this::stop);
    DirectoryTree.delete(data(LEFT).resolve("raft"));
    assertThatThrownBy(() -> start(LEFT)).hasMessageContaining("distfs-server recover");
    try (DataFolder left = DataFolder.open(data(LEFT), DataFolder.Purpose.RECOVER)) {
      Recovery recovery = new Recovery(left, StoreSettings.DEFAULT);
      assertThat(recovery.reach().isWithoutLog()).isTrue();
      recovery.asNewCluster();
    }
    start(LEFT);
    try (TestClient client = new TestClient(List.of(address(LEFT)))) {
      client.open();
      assertThatThrownBy(() -> client.create("small19")).hasMessageContaining("EEXIST");
    }
  }
}
