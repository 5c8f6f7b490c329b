package io.distfs.shared.health;

import io.distfs.shared.config.ByteSize;
import io.distfs.shared.config.TimeSpan;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.maintenance.Activity;
import io.distfs.shared.message.AwaitedMount;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.Program;
import io.distfs.shared.message.RepairStatus;
import io.distfs.shared.message.ServerStatus;
import io.distfs.shared.message.WaitingServer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds what is wrong with a cluster, for commands, dashboard and metrics alike. Pure. */
public final class Health {
  /** The name of the activity by which repair reports {@link HealthCode#BLOCKS_IN_ONE_DOMAIN}. */
  public static final String BLOCKS_IN_ONE_DOMAIN = "domains";

  /** The name of the activity by which the leader reports {@link HealthCode#INLINE_DATA_FULL}. */
  public static final String INLINE_DATA_FULL = "inline data";

  /** The name of the activity by which the leader reports {@link HealthCode#CLASS_STALLED}. */
  public static final String CLASS_STALLED = "stalled";

  /** The name of the activity by which the leader reports {@link HealthCode#STORE_UNAVAILABLE}. */
  public static final String STORE_UNAVAILABLE = "store";

  /**
   * The name of the activity by which the leader reports {@link HealthCode#CLUSTER_BEHIND_STORE}.
   */
  public static final String CLUSTER_BEHIND_STORE = "behind";

  /** The name of the activity by which the leader reports {@link HealthCode#TRASH_PURGED_EARLY}. */
  public static final String TRASH_PURGED_EARLY = "early purge";

  /** The name of the activity by which the leader reports {@link HealthCode#QUOTA_NEAR_LIMIT}. */
  public static final String QUOTA_NEAR_LIMIT = "quota";

  /** The name of the activity by which the leader reports {@link HealthCode#BACKUP_OVERDUE}. */
  public static final String BACKUP_OVERDUE = "overdue";

  /** The name of the activity by which the leader reports {@link HealthCode#BACKUP_DAMAGED}. */
  public static final String BACKUP_DAMAGED = "damaged";

  /**
   * The name of the activity by which the leader reports {@link
   * HealthCode#BACKUP_STORE_UNAVAILABLE}.
   */
  public static final String BACKUP_STORE_UNAVAILABLE = "backup store";

  private static final int SPACE_LOW_PERCENT = 15;
  private static final int SPACE_FULL_PERCENT = 2;
  private static final long SKEW_MILLIS_MAX = 2_000;
  private static final Duration REPAIR_IDLE_MAX = Duration.ofMinutes(1);

  /** With no more servers, QUORUM_AT_RISK would only repeat every SERVER_DOWN. */
  private static final int SMALL_CLUSTER_SERVERS = 3;

  /**
   * Scripts rely on the exit status of {@code distfs status}, so further codes do not change it.
   */
  private static final Set<String> DEGRADING =
      Stream.of(
              HealthCode.NO_LEADER,
              HealthCode.SERVER_DOWN,
              HealthCode.SERVER_STARTING,
              HealthCode.METADATA_DISK_FULL,
              HealthCode.BLOCKS_LOST,
              HealthCode.BLOCKS_LAST_COPY,
              HealthCode.REPAIR_STALLED,
              HealthCode.MAINTENANCE_FAILED)
          .map(HealthCode::name)
          .collect(Collectors.toUnmodifiableSet());

  private final ClusterState state;
  private final ServerNames names;
  private final Observations observed;
  private final List<Finding> found = new ArrayList<>();

  /** Whose findings are being added. */
  private @Nullable ServerId examined;

  private Health(ClusterState state, Observations observed) {
    this.state = state.asOthersReachIt();
    this.names = new ServerNames(state);
    this.observed = observed;
  }

  /** Evaluates one server's view, which must be the leader's if there is one that responds. */
  public static HealthReport evaluate(
      ClusterState state, List<Activity> activities, Observations observed) {
    return new HealthReport(
        findings(state, activities, observed).stream().map(Finding::check).toList());
  }

  /** As {@link #evaluate}, with what each finding applies to. */
  public static List<Finding> findings(
      ClusterState state, List<Activity> activities, Observations observed) {
    Health health = new Health(state, observed);
    if (!state.hasLeader()) {
      health.noLeader();
    } else {
      state
          .map()
          .servers()
          .forEach(server -> health.examine(server.id(), () -> health.server(server.id())));
      state
          .local()
          .waiting()
          .forEach(server -> health.examine(server.server(), () -> health.waiting(server)));
      health.quorum();
      health.blocks();
      health.space();
      health.versions();
      observed
          .servers()
          .forEach(polled -> health.examine(polled.server(), () -> health.vitals(polled)));
      observed.slow().forEach(slow -> health.examine(slow.server(), () -> health.slow(slow)));
      state.local().awaited().forEach(health::mount);
      activities.forEach(health::activity);
    }
    return List.copyOf(health.found);
  }

  /** The findings that make {@code distfs status} degraded, a sentence each. */
  public static List<String> problems(HealthReport report) {
    return report.checks().stream().filter(Health::isDegrading).map(Health::sentence).toList();
  }

  /** Whether a finding makes {@code distfs status} degraded. */
  private static boolean isDegrading(HealthCheck check) {
    return DEGRADING.contains(check.code());
  }

  /** A finding with its remedy, on one line. */
  public static String sentence(HealthCheck check) {
    return check.message() + ": " + check.remedy();
  }

  private void add(HealthCode code, String message) {
    add(code, "", message);
  }

  private void add(HealthCode code, String object, String message) {
    found.add(new Finding(code.finding(message), examined, object));
  }

  private void examine(ServerId server, Runnable checks) {
    examined = server;
    checks.run();
    examined = null;
  }

  private String name(ServerId id) {
    return names.of(id);
  }

  private void noLeader() {
    String silent =
        observed.unreachable().stream().sorted().map(this::name).collect(Collectors.joining(", "));
    add(
        HealthCode.NO_LEADER,
        (state.leader() == null ? "no leader" : "the leader does not respond")
            + (silent.isEmpty() ? "" : "; no response from " + silent)
            + (observed.voters().isEmpty()
                    || observed.voters().size() >= state.map().servers().size()
                ? ""
                : "; the voters are servers " + ids(observed.voters().stream())));
  }

  private void quorum() {
    List<ServerStatus> voters =
        state.local().servers().stream().filter(ServerStatus::voter).toList();
    List<ServerId> down =
        voters.stream().filter(voter -> !voter.isUp()).map(ServerStatus::server).toList();
    if (state.local().servers().size() > SMALL_CLUSTER_SERVERS
        && !down.isEmpty()
        && 2 * (down.size() + 1) >= voters.size()) {
      add(
          HealthCode.QUORUM_AT_RISK,
          "only %d of %d voters are up, so the next failure of one stops the cluster (down: %s)"
              .formatted(
                  voters.size() - down.size(),
                  voters.size(),
                  down.stream().map(this::name).collect(Collectors.joining(", "))));
    }
  }

  private static String ids(Stream<ServerId> servers) {
    return servers.sorted().map(ServerId::toString).collect(Collectors.joining(", "));
  }

  private void server(ServerId id) {
    ClusterState.Member member = Liveness.member(state, id);
    if (Liveness.of(state, id) == Liveness.RESPONDING) {
      // Not down, but not healthy either: only its report says whether its disks are usable.
      add(
          HealthCode.SERVER_STARTING,
          name(id) + " responds, but has yet to report to the new leader");
    } else if (member == null) {
      add(HealthCode.SERVER_DOWN, name(id) + " has not reported to the leader");
    } else if (!member.alive()) {
      add(HealthCode.SERVER_DOWN, name(id) + " has not reported for " + time(member.ageMillis()));
    } else if (member.report().diskFull()) {
      add(HealthCode.METADATA_DISK_FULL, name(id) + " has a full disk, so metadata cannot grow");
    } else if (member.report().opening()) {
      add(HealthCode.SERVER_STARTING, name(id) + " is still loading its block tables");
    }
  }

  /**
   * After a recovery the lost servers are not in the map, but metadata and blocks still miss them.
   */
  private void waiting(WaitingServer server) {
    if (server.server().equals(server.replaces())
        && server.reason() == WaitingServer.Reason.START) {
      add(
          HealthCode.SERVER_DOWN,
          names.of(server.server(), server.address()) + " has not rejoined since the recovery");
    }
  }

  private void blocks() {
    RepairStatus repair = state.local().repair();
    if (repair == null) {
      add(HealthCode.BLOCKS_UNCOUNTED, "the leader is still counting the replicas");
      return;
    }
    if (repair.withoutCopy() > 0) {
      add(
          HealthCode.BLOCKS_LOST,
          blocksHave(repair.withoutCopy()) + " no copy on any server of the cluster");
    }
    if (repair.withOneCopy() > 0) {
      add(HealthCode.BLOCKS_LAST_COPY, blocksHave(repair.withOneCopy()) + " only one copy");
    }
    if (repair.withFewerCopies() > 0) {
      String toGo =
          repair.bytesPerSecond() == 0
              ? ""
              : "; about "
                  + time(
                      TimeUnit.SECONDS.toMillis(
                          Math.ceilDiv(repair.bytesToCopy(), repair.bytesPerSecond())))
                  + " to go";
      add(
          HealthCode.BLOCKS_DEGRADED,
          blocksHave(repair.withFewerCopies()) + " fewer copies than wanted" + toGo);
    }
    if (!repair.isWhole() && observed.repairIdle().compareTo(REPAIR_IDLE_MAX) >= 0) {
      add(
          HealthCode.REPAIR_STALLED,
          "no missing replica has been made for " + time(observed.repairIdle().toMillis()));
    }
  }

  private void space() {
    double percent =
        observed.totalBytes() == 0 ? 100 : 100.0 * observed.freeBytes() / observed.totalBytes();
    if (percent < SPACE_LOW_PERCENT) {
      add(
          percent < SPACE_FULL_PERCENT ? HealthCode.SPACE_FULL : HealthCode.SPACE_LOW,
          "%s of %s free (%d %%)"
              .formatted(
                  ByteSize.about(observed.freeBytes()),
                  ByteSize.about(observed.totalBytes()),
                  (int) percent));
    }
  }

  private void versions() {
    List<Program> programs =
        state.reports().stream()
            .filter(ClusterState.Member::alive)
            .map(member -> member.report().program())
            .distinct()
            .toList();
    if (programs.size() > 1) {
      add(
          HealthCode.UPGRADE_PENDING,
          "the servers run different versions: "
              + programs.stream()
                  .map(program -> program.version().isEmpty() ? "unknown" : program.version())
                  .collect(Collectors.joining(", ")));
    } else if (!programs.isEmpty()
        && programs.getFirst().levelHighest() > state.local().level()
        && state.local().plan() == null) {
      add(
          HealthCode.UPGRADE_PENDING,
          "the cluster is at feature level %d, and the servers support %d"
              .formatted(state.local().level(), programs.getFirst().levelHighest()));
    }
  }

  private void vitals(Observations.Polled polled) {
    String who = name(polled.server());
    Vitals vitals = polled.vitals();
    if (vitals.diskErrors() > 0) {
      add(
          HealthCode.DISK_ERRORS,
          who
              + " had I/O or checksum errors in the last hour ("
              + vitals.diskErrors()
              + " since its start)");
    }
    for (DiskStatus disk : vitals.disks()) {
      switch (disk.state()) {
        case MISSING -> add(HealthCode.DISK_MISSING, disk.path(), disk.describe(who));
        case FAILING -> add(HealthCode.DISK_FAILING, disk.path(), disk.describe(who));
        case OK, DRAINING -> {}
      }
    }
    MetadataDisk metadata = vitals.metadataDisk();
    if (metadata != null && !metadata.damage().isEmpty()) {
      add(HealthCode.METADATA_DAMAGED, who + " has damaged metadata: " + metadata.damage());
    }
    if (metadata != null && metadata.isLow()) {
      add(
          HealthCode.METADATA_DISK_LOW,
          "%s has %s of %s free on the disk of its data directory"
              .formatted(
                  who,
                  ByteSize.about(metadata.freeBytes()),
                  ByteSize.about(metadata.totalBytes())));
    }
    if (vitals.isDiskSlow()) {
      add(HealthCode.DISK_SLOW, "fsync on " + who + " has taken over 1 s for a minute");
    }
    if (vitals.isScrubOverdue()) {
      add(HealthCode.SCRUB_OVERDUE, who + " has not finished its scrub within scrub-period");
    }
    if (polled.skewMillis() > SKEW_MILLIS_MAX) {
      add(
          HealthCode.CLOCK_SKEW,
          "the clock of " + who + " differs from the leader's by " + time(polled.skewMillis()));
    }
    if (!polled.server().equals(state.answering())) { // the leader's are among its activities
      vitals.taskProblems().forEach(problem -> taskOfFollower(who, problem));
    }
  }

  private void taskOfFollower(String who, Activity problem) {
    HealthCheck usual =
        HealthCode.MAINTENANCE_FAILED.finding("on " + who + ", " + problem.detail());
    found.add(
        new Finding(
            new HealthCheck(
                usual.code(), usual.severity(), usual.message(), "see that server's log"),
            examined,
            problem.name()));
  }

  private void slow(Slowness slow) {
    String who = name(slow.server());
    String comparison =
        " is slow: %d ms per %s, against %d ms on its peers"
            .formatted(slow.millis(), slow.operation(), slow.peersMillis());
    if (slow.operation().equals(OperationTimes.RESPONSE)) {
      add(HealthCode.SERVER_SLOW, who + comparison);
    } else {
      add(
          HealthCode.DISK_SLOW,
          slow.disk(),
          (slow.disk().isEmpty() ? "the metadata disk" : "disk " + slow.disk())
              + " of "
              + who
              + comparison);
    }
  }

  private void mount(AwaitedMount mount) {
    String name =
        ServerNames.printable(new String(mount.name().toByteArray(), StandardCharsets.UTF_8));
    add(
        HealthCode.MOUNT_UNRESPONSIVE,
        "mount " + name,
        "mount %s (session %s) has been unresponsive for %s, and others may wait for it"
            .formatted(name, mount.session(), time(mount.lateMillis())));
  }

  private void activity(Activity activity) {
    if (activity.problem()) {
      add(
          activity.name().equals("repair")
              ? HealthCode.REPAIR_STALLED
              : HealthCode.MAINTENANCE_FAILED,
          activity.detail());
    } else if (activity.detail().startsWith("failure domain ")) {
      add(HealthCode.DOMAIN_AT_RISK, activity.detail());
    } else if (activity.name().equals(TRASH_PURGED_EARLY)) {
      add(HealthCode.TRASH_PURGED_EARLY, activity.detail(), activity.detail()); // an event for each
    } else if (activity.name().equals(QUOTA_NEAR_LIMIT)) {
      add(HealthCode.QUOTA_NEAR_LIMIT, activity.detail());
    } else if (activity.name().equals(INLINE_DATA_FULL)) {
      add(HealthCode.INLINE_DATA_FULL, activity.detail());
    } else if (activity.name().equals(CLASS_STALLED)) {
      add(HealthCode.CLASS_STALLED, activity.detail());
    } else if (activity.name().equals(STORE_UNAVAILABLE)) {
      add(HealthCode.STORE_UNAVAILABLE, activity.detail());
    } else if (activity.name().equals(CLUSTER_BEHIND_STORE)) {
      add(HealthCode.CLUSTER_BEHIND_STORE, activity.detail());
    } else if (activity.name().equals(BACKUP_OVERDUE)) {
      add(HealthCode.BACKUP_OVERDUE, activity.detail());
    } else if (activity.name().equals(BACKUP_DAMAGED)) {
      add(HealthCode.BACKUP_DAMAGED, activity.detail());
    } else if (activity.name().equals(BACKUP_STORE_UNAVAILABLE)) {
      add(HealthCode.BACKUP_STORE_UNAVAILABLE, activity.detail());
    } else if (activity.name().equals(BLOCKS_IN_ONE_DOMAIN)) {
      add(HealthCode.BLOCKS_IN_ONE_DOMAIN, activity.detail());
    }
  }

  private static String blocksHave(long count) {
    return count == 1 ? "1 block has" : String.format(Locale.ROOT, "%,d blocks have", count);
  }

  private static String time(long millis) {
    return TimeSpan.about(TimeUnit.MILLISECONDS.toSeconds(millis));
  }
}
