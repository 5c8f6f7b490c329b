package io.distfs.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.server.assembly.ServerSettings;
import io.distfs.server.cluster.Formatter;
import io.distfs.server.namespace.Level;
import io.distfs.server.namespace.MetaStore;
import io.distfs.server.namespace.Table;
import io.distfs.server.store.RocksDbMetaStore;
import io.distfs.server.store.StoreSettings;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.LevelPlan;
import io.distfs.shared.message.VerifyReport;
import io.distfs.shared.transport.AdminCall;
import io.distfs.shared.transport.FreePort;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.NotLeaderException;
import io.distfs.shared.wire.UpgradeCodec;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three servers, some of which know fewer levels than others, and files that change meanwhile. */
class UpgradeTest {
  private static final Duration SOON = Duration.ofSeconds(30);

  @TempDir private Path folder;
  private final List<HostPort> addresses =
      List.of(FreePort.next(), FreePort.next(), FreePort.next());
  private final ClusterMap map =
      Formatter.newCluster(addresses, 0, Instant.ofEpochSecond(1_700_000_000));
  private final TreeMap<ServerId, ServerAssembly> running = new TreeMap<>();
  private final CompletableFuture<Throwable> failure = new CompletableFuture<>();

  @AfterEach
  void stop() {
    running.values().forEach(ServerAssembly::close);
  }

  private void startAll(int level) {
    for (ServerInfo server : map.servers()) {
      Formatter.format(data(server.id()), map, level, server.id());
      start(server.id(), level);
    }
  }

  private Path data(ServerId server) {
    return folder.resolve(server.toString());
  }

  private void start(ServerId server, int levelHighest) {
    HostPort address = Objects.requireNonNull(map.server(server)).address();
    ServerSettings settings = ServerSettings.of(data(server), address);
    running.put(server, ServerAssembly.start(settings, levelHighest, failure::complete));
  }

  private void stop(ServerId server) {
    Objects.requireNonNull(running.remove(server)).close();
  }

  /** As {@code distfs upgrade --now} does. */
  private LevelPlan upgrade() {
    return Awaitility.await()
        .atMost(SOON)
        .until(
            () -> running.keySet().stream().flatMap(id -> asked(id).stream()).findFirst(),
            Optional::isPresent)
        .orElseThrow();
  }

  private Optional<LevelPlan> asked(ServerId server) {
    try {
      Path socket = data(server).resolve("admin");
      return Optional.of(
          UpgradeCodec.decodePlan(
              AdminCall.ask(socket, MessageKind.UPGRADE, UpgradeCodec.encode(true), SOON)));
    } catch (NotLeaderException _) {
      return Optional.empty();
    } catch (FsException e) {
      assertThat(e.errno()).as(e.detail()).isEqualTo(Errno.EAGAIN); // not all have reported yet
      return Optional.empty();
    }
  }

  private List<VerifyReport> compared(TestClient client) {
    long index = client.mark();
    return addresses.stream().map(server -> client.verifyAt(server, index)).toList();
  }

  @Test
  void serversAreUpgradedOneByOneWhileFilesChange() {
    startAll(Level.FIRST);
    try (TestClient client = new TestClient(addresses);
        FileWriter writer = new FileWriter(addresses, "f")) {
      for (ServerInfo server : map.servers()) {
        writer.awaitMore();
        assertThat(upgrade().level()).as("one server knows nothing newer").isEqualTo(Level.FIRST);
        stop(server.id());
        writer.awaitMore();
        start(server.id(), Level.HIGHEST);
        assertSame(compared(client));
      }
      assertThat(upgrade().level()).isEqualTo(Level.HIGHEST);
      Awaitility.await()
          .atMost(SOON)
          .until(
              () ->
                  addresses.stream()
                      .allMatch(at -> client.cluster(at).local().level() == Level.HIGHEST));
      writer.awaitMore();
      assertSame(compared(client));
    }
    assertThat(failure).isNotDone();
  }

  private static void assertSame(List<VerifyReport> reports) {
    assertThat(reports).hasSize(3).allMatch(report -> report.problems().isEmpty());
    assertThat(reports.stream().map(VerifyReport::stateHash).distinct()).hasSize(1);
  }

  @Test
  void serverThatDoesNotKnowTheLevelDoesNotStart() {
    ServerId server = new ServerId(1);
    Formatter.format(data(server), map, server);
    assertThatThrownBy(() -> start(server, Level.FIRST))
        .isInstanceOfSatisfying(
            FsException.class, e -> assertThat(e.errno()).isEqualTo(Errno.EPROTO))
        .hasMessageContaining("install the version that the other servers run");
  }

  /** As after a fault in a rule, or on a disk: the others have the right state. */
  @Test
  void serverWhoseStateDiffersFromTheOthersStopsForGood() throws Exception {
    startAll(Level.HIGHEST);
    try (TestClient client = new TestClient(addresses)) {
      assertSame(compared(client));
      ServerId odd = new ServerId(2);
      stop(odd);
      try (RocksDbMetaStore store =
          RocksDbMetaStore.open(data(odd).resolve("meta"), StoreSettings.DEFAULT)) {
        byte[] key = {0, 0, 0, 0, 0, 0, 0, 9, 'a'};
        store.write(List.of(new MetaStore.Change(Table.XATTR, key, new byte[] {1, 'b'})));
        store.flush();
      }
      start(odd, Level.HIGHEST);
      long _ = client.mark();
      assertThat(failure.get(SOON.toSeconds(), TimeUnit.SECONDS))
          .hasMessageContaining("replace this server");
      stop(odd);
      Awaitility.await()
          .atMost(SOON)
          .untilAsserted(
              () ->
                  assertThatThrownBy(() -> start(odd, Level.HIGHEST))
                      .hasMessageContaining("replace this server"));
    }
  }
}
