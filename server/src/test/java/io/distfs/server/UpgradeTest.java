package io.distfs.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.rules.row.Level;
import io.distfs.rules.row.MetaStore;
import io.distfs.rules.row.Table;
import io.distfs.server.store.RocksDbMetaStore;
import io.distfs.server.store.StoreSettings;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.FeatureLevel;
import io.distfs.shared.message.LevelPlan;
import io.distfs.shared.message.UpgradeRequest;
import io.distfs.shared.message.VerifyReport;
import io.distfs.shared.transport.AdminCall;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.NotLeaderException;
import io.distfs.shared.wire.UpgradeCodec;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three servers, some of which know fewer levels than others, and files that change meanwhile. */
class UpgradeTest {
  private static final Duration SOON = Duration.ofSeconds(30);

  @AutoClose private InProcessCluster cluster;

  @BeforeEach
  void create(@TempDir Path folder) {
    cluster = new InProcessCluster(folder);
  }

  private void startAll(int level) {
    cluster.format(3, 0, level).ids().forEach(id -> cluster.startKnowing(id, level));
  }

  /** As {@code distfs upgrade --now} does. */
  private LevelPlan upgrade() {
    return Awaitility.await()
        .atMost(SOON)
        .until(
            () -> cluster.running().keySet().stream().flatMap(id -> asked(id).stream()).findFirst(),
            Optional::isPresent)
        .orElseThrow();
  }

  private Optional<LevelPlan> asked(ServerId server) {
    try {
      Path socket = cluster.data(server).resolve("admin");
      return Optional.of(
          UpgradeCodec.PLAN.decode(
              AdminCall.ask(
                  socket,
                  MessageKind.UPGRADE,
                  UpgradeCodec.REQUEST.encode(UpgradeRequest.NOW),
                  SOON)));
    } catch (NotLeaderException _) {
      return Optional.empty();
    } catch (FsException e) {
      assertThat(e.errno()).as(e.detail()).isEqualTo(Errno.EAGAIN); // not all have reported yet
      return Optional.empty();
    }
  }

  private List<VerifyReport> compared(TestClient client) {
    long index = client.mark();
    return cluster.addresses().stream().map(server -> client.verifyAt(server, index)).toList();
  }

  @Test
  void serversAreUpgradedOneByOneWhileFilesChange() {
    startAll(FeatureLevel.LOWEST_SERVED);
    try (TestClient client = new TestClient(cluster.addresses());
        FileWriter writer = new FileWriter(cluster.addresses(), "f")) {
      for (ServerInfo server : cluster.map().servers()) {
        writer.awaitMore();
        assertThat(upgrade().level())
            .as("one server knows nothing newer")
            .isEqualTo(FeatureLevel.LOWEST_SERVED);
        cluster.stop(server.id());
        writer.awaitMore();
        cluster.startKnowing(server.id(), Level.HIGHEST);
        assertSame(compared(client));
      }
      assertThat(upgrade().level()).isEqualTo(Level.HIGHEST);
      Awaitility.await()
          .atMost(SOON)
          .until(
              () ->
                  cluster.addresses().stream()
                      .allMatch(at -> client.cluster(at).local().level() == Level.HIGHEST));
      writer.awaitMore();
      assertSame(compared(client));
    }
    assertThat(cluster.failure()).isNotDone();
  }

  private static void assertSame(List<VerifyReport> reports) {
    assertThat(reports).hasSize(3).allMatch(report -> report.problems().isEmpty());
    assertThat(reports.stream().map(VerifyReport::stateHash).distinct()).hasSize(1);
  }

  @Test
  void serverThatDoesNotKnowTheLevelDoesNotStart() {
    ServerId server = new ServerId(1);
    cluster.format(3, 0);
    assertThatThrownBy(() -> cluster.startKnowing(server, FeatureLevel.LOWEST_SERVED))
        .isInstanceOfSatisfying(
            FsException.class, e -> assertThat(e.errno()).isEqualTo(Errno.EPROTO))
        .hasMessageContaining("install the version that the other servers run");
  }

  /** As after a fault in a rule, or on a disk: the others have the right state. */
  @Test
  void serverWhoseStateDiffersFromTheOthersStopsForGood() throws Exception {
    startAll(Level.HIGHEST);
    try (TestClient client = new TestClient(cluster.addresses())) {
      assertSame(compared(client));
      ServerId odd = new ServerId(2);
      cluster.stop(odd);
      try (RocksDbMetaStore store =
          RocksDbMetaStore.open(cluster.data(odd).resolve("meta"), StoreSettings.DEFAULT)) {
        byte[] key = {0, 0, 0, 0, 0, 0, 0, 9, 'a'};
        store.write(List.of(new MetaStore.Change(Table.XATTR, key, new byte[] {1, 'b'})));
        store.flush();
      }
      cluster.startKnowing(odd, Level.HIGHEST);
      long _ = client.mark();
      assertThat(cluster.failure().get(SOON.toSeconds(), TimeUnit.SECONDS))
          .hasMessageContaining("replace this server");
      cluster.stop(odd);
      Awaitility.await()
          .atMost(SOON)
          .untilAsserted(
              () ->
                  assertThatThrownBy(() -> cluster.startKnowing(odd, Level.HIGHEST))
                      .hasMessageContaining("replace this server"));
    }
  }
}
