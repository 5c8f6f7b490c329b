package io.distfs.shared.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.maintenance.Activity;
import io.distfs.shared.maintenance.DiskRequest;
import io.distfs.shared.message.AwaitedMount;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.Program;
import io.distfs.shared.message.RepairStatus;
import io.distfs.shared.message.ServerReport;
import io.distfs.shared.message.ServerStatus;
import io.distfs.shared.message.WaitingServer;
import io.distfs.shared.wire.HealthCodec;
import io.distfs.shared.wire.MaintenanceCodec;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Every code appears for its cause alone, and for no healthy cluster. */
class HealthTest {
  private static final ServerId ONE = new ServerId(1);
  private static final ServerId TWO = new ServerId(2);
  private static final Program PROGRAM = new Program(8, "0.2.0");

  private @Nullable ServerId leader = ONE;
  private ServerReport second = report(TWO, false);
  private long ageMillis = 5_000;
  private int level = 8;
  private @Nullable RepairStatus repair = new RepairStatus(0, 0, 0, 0, 0);
  private Duration repairIdle = Duration.ofSeconds(59);
  private long freeBytes = 150;
  private Vitals vitals = new Vitals(12_000, 0, false, false);
  private List<Slowness> slow = List.of();
  private List<AwaitedMount> awaited = List.of();
  private List<WaitingServer> waiting = List.of();
  private List<ServerStatus> statuses = nineServers(Set.of(6, 7, 8, 9));
  private Activity activity = new Activity("scrub", "reading", 1, 1, false);

  private static ServerReport report(ServerId server, boolean diskFull) {
    return new ServerReport(server, 1000, 0, 0, 1, 0, diskFull).withProgram(PROGRAM, null);
  }

  private static List<ServerStatus> nineServers(Set<Integer> silent) {
    return IntStream.rangeClosed(1, 9)
        .mapToObj(
            id ->
                new ServerStatus(
                    new ServerId(id),
                    silent.contains(id) ? ServerStatus.State.SILENT : ServerStatus.State.UP,
                    id <= 7))
        .toList();
  }

  private HealthReport evaluate() {
    List<ServerInfo> servers =
        Stream.of(ONE, TWO)
            .map(
                id ->
                    new ServerInfo(
                        id, new UUID(0, id.value()), new HostPort("host" + id, 7400), 100, ""))
            .toList();
    ClusterState state =
        new ClusterState(
            new ClusterMap(new ClusterId(new UUID(1, 1)), 1, Timestamp.EPOCH, 2, servers),
            ONE,
            leader,
            List.of(
                new ClusterState.Member(report(ONE, false), 0),
                new ClusterState.Member(second, ageMillis)),
            new ClusterState.Local(level, null, "", repair, List.of(), waiting, awaited, statuses));
    return Health.evaluate(
        state,
        List.of(activity),
        new Observations(
            List.of(new Observations.Polled(TWO, vitals, 5_000, 10_000)),
            Set.of(TWO),
            Set.of(TWO),
            repairIdle,
            1000,
            freeBytes,
            slow));
  }

  private void provoke(HealthCode code) {
    switch (code) {
      case NO_LEADER -> leader = null;
      case BLOCKS_LOST -> repair = new RepairStatus(1, 0, 0, 0, 0);
      case BLOCKS_LAST_COPY -> repair = new RepairStatus(0, 1, 0, 9, 0);
      case BLOCKS_DEGRADED -> repair = new RepairStatus(0, 0, 1, 600, 1);
      case BLOCKS_UNCOUNTED -> repair = null;
      case REPAIR_STALLED -> activity = new Activity("repair", "no target", 0, -1, true);
      case SERVER_DOWN -> ageMillis++;
      case QUORUM_AT_RISK -> statuses = nineServers(Set.of(5, 6, 7));
      case SERVER_STARTING -> second = second.withOpening(true);
      case SPACE_LOW -> freeBytes--;
      case SPACE_FULL -> freeBytes = 19;
      case METADATA_DISK_FULL -> second = report(TWO, true);
      case METADATA_DAMAGED ->
          vitals = vitals.withMetadataDisk(new MetadataDisk(9, 9, false, "rot"));
      case METADATA_DISK_LOW -> vitals = vitals.withMetadataDisk(new MetadataDisk(1, 9, true));
      case BLOCKS_IN_ONE_DOMAIN ->
          activity = new Activity(Health.BLOCKS_IN_ONE_DOMAIN, "some", 0, -1, false);
      case CLASS_STALLED -> activity = new Activity(Health.CLASS_STALLED, "waits", 0, -1, false);
      case CLUSTER_BEHIND_STORE ->
          activity = new Activity(Health.CLUSTER_BEHIND_STORE, "behind", 0, -1, false);
      case STORE_UNAVAILABLE ->
          activity = new Activity(Health.STORE_UNAVAILABLE, "down", 0, -1, false);
      case BACKUP_OVERDUE -> activity = new Activity(Health.BACKUP_OVERDUE, "late", 0, -1, false);
      case BACKUP_DAMAGED -> activity = new Activity(Health.BACKUP_DAMAGED, "gone", 0, -1, false);
      case BACKUP_STORE_UNAVAILABLE ->
          activity = new Activity(Health.BACKUP_STORE_UNAVAILABLE, "down", 0, -1, false);
      case INLINE_DATA_FULL ->
          activity = new Activity(Health.INLINE_DATA_FULL, "full", 0, -1, false);
      case TRASH_PURGED_EARLY ->
          activity = new Activity(Health.TRASH_PURGED_EARLY, "purged", 0, -1, false);
      case QUOTA_NEAR_LIMIT ->
          activity = new Activity(Health.QUOTA_NEAR_LIMIT, "near", 0, -1, false);
      case DISK_ERRORS -> vitals = new Vitals(5_000, 1, false, false);
      case DISK_MISSING ->
          vitals =
              vitals.withDisks(List.of(new DiskStatus("/d", DiskStatus.State.MISSING, "", 0, 0)));
      case DISK_FAILING ->
          vitals =
              vitals.withDisks(List.of(new DiskStatus("/d", DiskStatus.State.FAILING, "", 0, 0)));
      case DISK_SLOW -> vitals = new Vitals(5_000, 0, true, false);
      case SERVER_SLOW -> slow = List.of(new Slowness(TWO, "", OperationTimes.RESPONSE, 300, 1));
      case SCRUB_OVERDUE -> vitals = new Vitals(5_000, 0, false, true);
      case CLOCK_SKEW -> vitals = new Vitals(2_999, 0, false, false);
      case MOUNT_UNRESPONSIVE ->
          awaited =
              List.of(new AwaitedMount(new SessionId(7), ByteString.of("x:/a\033\u202eb"), 6_000));
      case UPGRADE_PENDING -> level--;
      case DOMAIN_AT_RISK ->
          activity = new Activity("warning", "failure domain a has 2 of 3 voters", 0, -1, false);
      case MAINTENANCE_FAILED -> activity = new Activity("compact", "failed", 0, -1, true);
    }
  }

  @ParameterizedTest
  @EnumSource
  void eachCauseGivesItsCode(HealthCode code) {
    assertThat(evaluate().status()).isEqualTo(Severity.OK);
    provoke(code);
    HealthReport report = evaluate();
    assertThat(report.checks()).extracting(HealthCheck::code).containsExactly(code.name());
    assertThat(HealthCodec.REPORT.decode(HealthCodec.REPORT.encode(report))).isEqualTo(report);
  }

  @Test
  void findingsNameTheirObjectsAndTheWorstComesFirst() {
    Stream.of(HealthCode.BLOCKS_DEGRADED, HealthCode.MOUNT_UNRESPONSIVE, HealthCode.SPACE_FULL)
        .forEach(this::provoke);
    repairIdle = Duration.ofMinutes(1);
    second = second.withProgram(new Program(9, "0.3.0"), null);
    assertThat(evaluate().text())
        .startsWith("health: critical\n\nSPACE_FULL")
        .contains("about 10 min", "x:/a\\x1b\\xe2\\x80\\xaeb", "REPAIR_STALLED", "0.2.0, 0.3.0");
    provoke(HealthCode.NO_LEADER);
    assertThat(evaluate().text()).contains("server 2 at host2:7400", "the voters are servers 2");
  }

  @Test
  void messagesKeepTheirBytes() {
    assertThat(
            HealthCodec.REPORT.encode(
                new HealthReport(List.of(new HealthCheck("A", Severity.CRITICAL, "b", "c")))))
        .isEqualTo(bytes("01" + "010041" + "01" + "010062" + "010063"));
    Vitals sample = new Vitals(1, 2, true, false);
    String golden = "0100000000000000" + "0200000000000000" + "0100";
    assertThat(HealthCodec.VITALS.encode(sample)).isEqualTo(bytes(golden));
    assertThat(HealthCodec.VITALS.decode(bytes(golden))).isEqualTo(sample);
    Vitals withDisk = sample.withDisks(List.of(new DiskStatus("/", DiskStatus.State.OK, "", 3, 4)));
    golden += "01" + "01002f" + "02004f4b" + "0000" + "0300000000000000" + "0400000000000000";
    assertThat(HealthCodec.VITALS.encode(withDisk)).isEqualTo(bytes(golden));
    assertThat(HealthCodec.VITALS.decode(bytes(golden))).isEqualTo(withDisk);
    Vitals all = withDisk.withMetadataDisk(new MetadataDisk(5, 6, true));
    golden += "0500000000000000" + "0600000000000000" + "01" + "0000";
    assertThat(HealthCodec.VITALS.encode(all)).isEqualTo(bytes(golden));
    assertThat(HealthCodec.VITALS.decode(bytes(golden))).isEqualTo(all);
    Vitals timed = all.withTimes(List.of(new OperationTimes("/", "r", 7, 8)));
    golden += "01" + "01002f" + "010072" + "0700000000000000" + "0800000000000000";
    assertThat(HealthCodec.VITALS.encode(timed)).isEqualTo(bytes(golden));
    assertThat(HealthCodec.VITALS.decode(bytes(golden))).isEqualTo(timed);
    DiskRequest drain = new DiskRequest(DiskRequest.Action.DRAIN, new ServerId(2), "/");
    assertThat(MaintenanceCodec.DISK_REQUEST.encode(drain))
        .isEqualTo(bytes("0500445241494e" + "0200" + "01002f"));
  }

  @Test
  void tasksOfAFollowerAreSentAndReported() {
    Vitals plain = new Vitals(1, 2, true, false).withMetadataDisk(new MetadataDisk(5, 6, false));
    Vitals failing = plain.withTaskProblems(List.of(new Activity("t", "x", 0, -1, true)));
    String golden =
        "0100000000000000"
            + "0200000000000000"
            + "0100"
            + "00"
            + "0500000000000000"
            + "0600000000000000"
            + "00"
            + "0000"
            + "00"
            + "01"
            + "010074"
            + "010078";
    assertThat(HealthCodec.VITALS.encode(failing)).isEqualTo(bytes(golden));
    assertThat(HealthCodec.VITALS.decode(bytes(golden))).isEqualTo(failing);

    vitals = vitals.withTaskProblems(failing.taskProblems());
    assertThat(evaluate().text())
        .contains("MAINTENANCE_FAILED", "on server 2", "see that server's log");
  }

  @Test
  void serverThatIsMissingSinceARecoveryIsDown() {
    ServerId lost = new ServerId(3);
    waiting =
        List.of(new WaitingServer(lost, new HostPort("c", 7400), lost, WaitingServer.Reason.START));
    assertThat(evaluate().text()).contains("SERVER_DOWN", "server 3 at c:7400 has not rejoined");
  }

  private static ByteBuffer bytes(String hex) {
    return ByteBuffer.wrap(HexFormat.of().parseHex(hex));
  }
}
