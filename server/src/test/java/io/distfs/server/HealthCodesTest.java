package io.distfs.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.distfs.server.assembly.LiveSettings;
import io.distfs.server.assembly.ServerParts;
import io.distfs.server.assembly.ServerSettings;
import io.distfs.server.cluster.Formatter;
import io.distfs.server.namespace.Level;
import io.distfs.server.repair.CopyClient;
import io.distfs.server.store.StoreSettings;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.health.HealthCode;
import io.distfs.shared.health.Vitals;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.maintenance.Activity;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.ServerReport;
import io.distfs.shared.message.StoreReport;
import io.distfs.shared.metrics.Metrics;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.setting.SettingsOwner;
import io.distfs.shared.setting.SnapshotSchedule;
import io.distfs.shared.transport.AdminCall;
import io.distfs.shared.transport.FreePort;
import io.distfs.shared.transport.Lane;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.OtherUsers;
import io.distfs.shared.transport.Reply;
import io.distfs.shared.transport.RpcClient;
import io.distfs.shared.wire.HealthCodec;
import io.distfs.shared.wire.MaintenanceCodec;
import io.distfs.shared.wire.UpgradeCodec;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Health codes appear on running servers, and clear. {@code MonitoringIT} has the other codes. */
class HealthCodesTest {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final ServerId FIRST = new ServerId(1);
  private static final ServerId THIRD = new ServerId(3);

  @TempDir private Path folder;
  private final List<HostPort> addresses = new ArrayList<>();
  private final Map<ServerId, ServerAssembly> running = new HashMap<>();
  private final TestClient client = new TestClient(addresses);
  private final byte[] bytes = new byte[100_000];
  private volatile boolean isFaulty = true;
  private volatile Duration healAfter = Duration.ofHours(1);

  private void start(int servers, int replicas, int level, Function<ServerId, ServerParts> parts) {
    Stream.generate(FreePort::next).limit(servers).forEach(addresses::add);
    ClusterMap map = Formatter.newCluster(addresses, replicas, Instant.now());
    for (ServerInfo server : map.servers()) {
      Formatter.format(data(server.id()), map, level, server.id());
      start(server.id(), parts.apply(server.id()));
    }
  }

  private void start(ServerId id, ServerParts parts) {
    ServerSettings settings =
        new ServerSettings(
                data(id),
                addresses.get(id.value() - 1),
                64 << 20,
                16 << 20,
                StoreSettings.DEFAULT,
                PATIENCE,
                OtherUsers.REFUSED)
            .withLive(
                () ->
                    new LiveSettings(
                        healAfter,
                        isFaulty && !id.equals(THIRD) ? "rack" : "",
                        Duration.ofSeconds(2)));
    running.put(id, ServerAssembly.start(settings, parts, _ -> {}));
  }

  private Path data(ServerId id) {
    return folder.resolve("server" + id);
  }

  private void stop(ServerId id) {
    Objects.requireNonNull(running.remove(id)).close();
  }

  @AfterEach
  void stop() {
    client.close();
    running.values().forEach(ServerAssembly::close);
  }

  private List<HealthCode> codes() {
    HostPort leader = addresses.get(RunningServers.leader(running).value() - 1);
    Reply reply =
        client.call(
            leader,
            Lane.CONTROL,
            MessageKind.HEALTH,
            RpcClient.Outgoing.of(ByteBuffer.allocate(0)));
    return HealthCodec.decodeReport(reply.header()).checks().stream()
        .map(check -> HealthCode.valueOf(check.code()))
        .toList();
  }

  private void awaitCodes(HealthCode... codes) {
    await().atMost(PATIENCE).untilAsserted(() -> assertThat(codes()).contains(codes));
  }

  private void awaitHealthy() {
    await()
        .atMost(PATIENCE)
        .ignoreExceptionsInstanceOf(FsException.class)
        .untilAsserted(() -> assertThat(codes()).isEmpty());
  }

  private void write(ServerId server, int replicas) {
    client.open();
    BlockId block = client.grantBlock();
    await()
        .atMost(PATIENCE)
        .ignoreExceptionsInstanceOf(FsException.class)
        .untilAsserted(
            () -> client.writeBlock(block, bytes, addresses.get(server.value() - 1), List.of()));
    assertThat(
            client.commit(client.create("file"), block, bytes, List.of(server), replicas).errno())
        .isEqualTo(Errno.OK);
  }

  @Test
  void whatServersReportReachesTheLeader() {
    start(
        3,
        3,
        Level.HIGHEST,
        id ->
            new ServerParts() {
              @Override
              public ServerReport report(ServerReport usual) {
                if (!isFaulty) {
                  return usual;
                }
                return id.equals(FIRST)
                    ? new ServerReport(id, usual.totalBytes(), 0, 0, usual.appliedIndex(), 0, true)
                    : usual.withOpening(id.equals(THIRD));
              }

              @Override
              public Vitals vitals(Vitals usual) {
                return isFaulty && id.equals(THIRD)
                    ? new Vitals(System.currentTimeMillis() + 60_000, 0, true, true)
                    : usual;
              }
            });
    awaitCodes(
        HealthCode.METADATA_DISK_FULL,
        HealthCode.SERVER_STARTING,
        HealthCode.CLOCK_SKEW,
        HealthCode.DISK_SLOW,
        HealthCode.SCRUB_OVERDUE);
    isFaulty = false;
    awaitHealthy();
  }

  @Test
  void lastCopyIsReportedUntilItIsRepaired() {
    start(
        3,
        3,
        Level.HIGHEST,
        _ ->
            new ServerParts() {
              @Override
              public CopyClient copies(CopyClient usual) {
                return (target, copy) ->
                    isFaulty
                        ? CompletableFuture.failedFuture(
                            new FsException(Errno.EHOSTDOWN, "cut off"))
                        : usual.order(target, copy);
              }
            });
    write(FIRST, 3);
    awaitCodes(HealthCode.BLOCKS_LAST_COPY, HealthCode.DOMAIN_AT_RISK);
    isFaulty = false;
    awaitHealthy();
    for (String activity : List.of("repair", "scrub")) {
      await()
          .atMost(PATIENCE)
          .untilAsserted(
              () ->
                  assertThat(
                          running.values().stream()
                              .flatMap(server -> server.metrics().scrape().lines()))
                      .anyMatch(
                          line ->
                              line.startsWith(
                                      "distfs_maintenance_bytes_total{activity=\"" + activity)
                                  && !line.endsWith(" 0.0")));
    }
  }

  @Test
  @Tag("full")
  void blockIsLostUntilItsOnlyServerReturns() {
    start(3, 1, Level.HIGHEST, _ -> ServerParts.USUAL);
    write(THIRD, 1);
    isFaulty = false;
    stop(THIRD);
    healAfter = Duration.ofSeconds(1);
    awaitCodes(HealthCode.BLOCKS_LOST);
    healAfter = Duration.ofHours(1);
    start(THIRD, ServerParts.USUAL);
    awaitHealthy();
  }

  @Test
  void blocksAreUncountedDuringAnInventory() {
    start(
        1,
        1,
        Level.HIGHEST,
        _ ->
            new ServerParts() {
              @Override
              public ServerReport report(ServerReport usual) {
                return isFaulty ? usual.withStore(new StoreReport(1, "", false, 0, 0)) : usual;
              }
            });
    await()
        .during(Duration.ofSeconds(2))
        .atMost(PATIENCE)
        .until(() -> codes().contains(HealthCode.BLOCKS_UNCOUNTED));
    isFaulty = false;
    awaitHealthy();
  }

  @Test
  void failedScheduleAndChecksumErrorAreReported() {
    start(1, 1, Level.HIGHEST, _ -> ServerParts.USUAL);
    client.open();
    client.create(".snapshots");
    long schedule = new SnapshotSchedule(0).with(SnapshotSchedule.Period.MINUTELY, 1).packed();
    assertThat(
            client
                .mutate(
                    new Mutation.ChangeSettings(
                        SettingsOwner.of(InodeId.ROOT), Map.of(Setting.SNAPSHOTS, schedule)))
                .errno())
        .isEqualTo(Errno.OK);
    awaitCodes(HealthCode.MAINTENANCE_FAILED);
    client.unlink(".snapshots");
    awaitHealthy();

    assertThatThrownBy(
            () -> client.writeDamagedBlock(client.grantBlock(), bytes, addresses.getFirst()))
        .isInstanceOf(FsException.class);
    awaitCodes(HealthCode.DISK_ERRORS);
    stop(FIRST);
    start(FIRST, ServerParts.USUAL);
    awaitHealthy();
  }

  @Test
  void failingTaskOfAFollowerReachesTheLeader() {
    start(
        3,
        3,
        Level.HIGHEST,
        id ->
            new ServerParts() {
              @Override
              public Vitals vitals(Vitals usual) {
                return isFaulty
                    ? usual.withTaskProblems(List.of(new Activity("sweep", "broken", 0, -1, true)))
                    : usual;
              }
            });
    awaitCodes(HealthCode.MAINTENANCE_FAILED);
    isFaulty = false;
    awaitHealthy();
  }

  @Test
  void everyTaskRunsOnALeader() {
    start(1, 1, Level.HIGHEST, _ -> ServerParts.USUAL);
    Metrics metrics = Objects.requireNonNull(running.get(FIRST)).metrics();
    await()
        .atMost(PATIENCE)
        .untilAsserted(
            () ->
                assertThat(
                        metrics
                            .scrape()
                            .lines()
                            .filter(line -> line.startsWith("distfs_task_last_success")))
                    .hasSizeGreaterThan(40)
                    .noneMatch(line -> line.endsWith(" 0.0")));
  }

  @Test
  @Tag("full")
  void fileThatCannotBeCompactedIsReportedUntilItIsRemoved() {
    start(1, 1, Level.HIGHEST, _ -> ServerParts.USUAL);
    awaitHealthy();
    client.open();
    byte[] stored = new byte[1 << 20];
    BlockId block = client.grantBlock();
    client.writeBlock(block, stored, addresses.getFirst(), List.of());
    stored[0] = 1; // so the replica does not match its row
    InodeId file = client.create("file");
    client.commit(file, block, stored, List.of(FIRST), 1);
    client.mutate(
        new Mutation.SetAttributes(file, AttributeChange.ofSize(bytes.length), Credentials.ROOT));
    await()
        .atMost(PATIENCE)
        .pollInterval(Duration.ofSeconds(1))
        .until(
            () -> {
              client.keepAlive();
              return codes().contains(HealthCode.MAINTENANCE_FAILED);
            });
    assertThat(
            MaintenanceCodec.decodeStatus(
                    client.callLeader(MessageKind.ACTIVITIES, ByteBuffer.allocate(0)))
                .activities())
        .filteredOn(activity -> activity.problem() && activity.name().equals("compact"))
        .singleElement()
        .asString()
        .contains("task compact", "inode " + file);

    client.unlink("file");
    await().atMost(PATIENCE).until(() -> !codes().contains(HealthCode.MAINTENANCE_FAILED));
  }

  @Test
  void upgradeIsPendingUntilTheLevelIsRaised() {
    start(1, 1, Level.HIGHEST - 1, _ -> ServerParts.USUAL);
    awaitCodes(HealthCode.UPGRADE_PENDING);
    AdminCall.ask(
        data(FIRST).resolve("admin"), MessageKind.UPGRADE, UpgradeCodec.encode(true), PATIENCE);
    awaitHealthy();
  }
}
