package io.distfs.integration.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.rules.row.Level;
import io.distfs.server.InProcessCluster;
import io.distfs.server.Polling;
import io.distfs.server.TestClient;
import io.distfs.server.assembly.LiveSettings;
import io.distfs.server.assembly.ServerParts;
import io.distfs.server.repair.CopyClient;
import io.distfs.shared.cluster.HostPort;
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
import io.distfs.shared.message.UpgradeRequest;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.setting.SettingsOwner;
import io.distfs.shared.setting.SnapshotSchedule;
import io.distfs.shared.transport.Lane;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.Reply;
import io.distfs.shared.transport.RpcClient;
import io.distfs.shared.wire.HealthCodec;
import io.distfs.shared.wire.MaintenanceCodec;
import io.distfs.shared.wire.UpgradeCodec;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Health codes appear on running servers, and clear. {@code MonitoringIT} has the other codes. */
@InSimulatedTime
class HealthCodesTest {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final ServerId FIRST = new ServerId(1);
  private static final ServerId THIRD = new ServerId(3);

  private final InProcessCluster cluster;
  private final byte[] bytes = new byte[100_000];
  private volatile boolean isFaulty = true;
  private volatile Duration healAfter = Duration.ofHours(1);

  @SuppressWarnings("NullAway.Init") // by start, since a client needs the simulation
  private TestClient client;

  HealthCodesTest(InProcessCluster cluster) {
    this.cluster = cluster.smallDisks().sessionTimeout(PATIENCE).live(this::live);
  }

  private LiveSettings live(ServerId id) {
    String domain = isFaulty && !id.equals(THIRD) ? "rack" : "";
    return new LiveSettings(healAfter, domain, Duration.ofSeconds(2));
  }

  private void start(int servers, int replicas, int level, Function<ServerId, ServerParts> parts) {
    client = cluster.parts(parts).format(servers, replicas, level).startAll().newClient();
  }

  private List<HealthCode> codes() {
    HostPort leader = cluster.address(cluster.leader());
    Reply reply =
        client.call(
            leader,
            Lane.CONTROL,
            MessageKind.HEALTH,
            RpcClient.Outgoing.of(ByteBuffer.allocate(0)));
    return HealthCodec.REPORT.decode(reply.header()).checks().stream()
        .map(check -> HealthCode.valueOf(check.code()))
        .toList();
  }

  private void awaitCodes(HealthCode... codes) {
    Polling.untilAsserted(PATIENCE, () -> assertThat(codes()).contains(codes));
  }

  private void awaitHealthy() {
    Polling.untilSuccessful(PATIENCE, () -> assertThat(codes()).isEmpty());
  }

  private void write(ServerId server, int replicas) {
    client.open();
    BlockId block = client.grantBlock();
    Polling.untilSuccessful(
        PATIENCE, () -> client.writeBlock(block, bytes, cluster.address(server), List.of()));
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
                    ? new Vitals(Scheduler.current().millis() + 60_000, 0, true, true)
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
      Polling.untilAsserted(
          PATIENCE,
          () ->
              assertThat(
                      cluster.running().values().stream()
                          .flatMap(server -> server.metrics().scrape().lines()))
                  .anyMatch(
                      line ->
                          line.startsWith("distfs_maintenance_bytes_total{activity=\"" + activity)
                              && !line.endsWith(" 0.0")));
    }
  }

  @Test
  void blockIsLostUntilItsOnlyServerReturns() {
    start(3, 1, Level.HIGHEST, _ -> ServerParts.USUAL);
    write(THIRD, 1);
    isFaulty = false;
    cluster.stop(THIRD);
    healAfter = Duration.ofSeconds(1);
    awaitCodes(HealthCode.BLOCKS_LOST);
    healAfter = Duration.ofHours(1);
    cluster.start(THIRD);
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
    awaitCodes(HealthCode.BLOCKS_UNCOUNTED);
    assertThat(
            Polling.holdsWithin(
                Duration.ofSeconds(2), () -> !codes().contains(HealthCode.BLOCKS_UNCOUNTED)))
        .as("the code has cleared during the inventory")
        .isFalse();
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
            () -> client.writeDamagedBlock(client.grantBlock(), bytes, cluster.address(FIRST)))
        .isInstanceOf(FsException.class);
    awaitCodes(HealthCode.DISK_ERRORS);
    cluster.stop(FIRST);
    cluster.start(FIRST);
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
  void fileThatCannotBeCompactedIsReportedUntilItIsRemoved() {
    start(1, 1, Level.HIGHEST, _ -> ServerParts.USUAL);
    awaitHealthy();
    client.open();
    byte[] stored = new byte[1 << 20];
    BlockId block = client.grantBlock();
    client.writeBlock(block, stored, cluster.address(FIRST), List.of());
    stored[0] = 1; // so the replica does not match its row
    InodeId file = client.create("file");
    client.commit(file, block, stored, List.of(FIRST), 1);
    client.mutate(
        new Mutation.SetAttributes(file, AttributeChange.ofSize(bytes.length), Credentials.ROOT));
    Polling.until(
        PATIENCE,
        () -> {
          client.keepAlive();
          return codes().contains(HealthCode.MAINTENANCE_FAILED);
        });
    assertThat(
            MaintenanceCodec.STATUS
                .decode(client.callLeader(MessageKind.ACTIVITIES, ByteBuffer.allocate(0)))
                .activities())
        .filteredOn(activity -> activity.problem() && activity.name().equals("compact"))
        .singleElement()
        .asString()
        .contains("task compact", "inode " + file);

    client.unlink("file");
    Polling.until(PATIENCE, () -> !codes().contains(HealthCode.MAINTENANCE_FAILED));
  }

  @Test
  void upgradeIsPendingUntilTheLevelIsRaised() {
    start(1, 1, Level.HIGHEST - 1, _ -> ServerParts.USUAL);
    awaitCodes(HealthCode.UPGRADE_PENDING);
    client.call(
        SimulatedNetwork.adminSocket(cluster.address(FIRST)),
        Lane.CONTROL,
        MessageKind.UPGRADE,
        RpcClient.Outgoing.of(UpgradeCodec.REQUEST.encode(UpgradeRequest.NOW)));
    awaitHealthy();
  }
}
