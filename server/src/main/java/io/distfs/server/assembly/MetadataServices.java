package io.distfs.server.assembly;

import io.distfs.rules.query.StateFacts;
import io.distfs.rules.query.StoredSnapshots;
import io.distfs.rules.row.Limits;
import io.distfs.rules.row.MetaStore;
import io.distfs.server.metadata.InspectService;
import io.distfs.server.metadata.LeaderDuties;
import io.distfs.server.metadata.LeaderFigures;
import io.distfs.server.metadata.LeaseService;
import io.distfs.server.metadata.LockService;
import io.distfs.server.metadata.MetadataService;
import io.distfs.server.metadata.MetadataState;
import io.distfs.server.metadata.QuotaWarnings;
import io.distfs.server.metadata.SystemCommands;
import io.distfs.server.metadata.VerifyService;
import io.distfs.server.task.TaskLane;
import io.distfs.server.task.TaskRunner;
import io.distfs.server.task.TaskSpec;
import io.distfs.shared.health.Health;
import io.distfs.shared.inspect.MountReport;
import io.distfs.shared.maintenance.Activity;
import io.distfs.shared.route.Routes;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.transport.AdminRpcs;
import io.distfs.shared.transport.MetadataRpcs;
import io.distfs.shared.transport.MonitoringRpcs;
import java.time.Duration;
import java.util.List;

/** Wires the services for metadata: mutations, queries, sessions, locks and leases. */
final class MetadataServices {
  private static final Duration DUTY_PERIOD = Duration.ofMillis(500);
  private static final Duration LOCK_PERIOD = Duration.ofMillis(250);
  private static final Duration LEASE_PERIOD = Duration.ofMillis(100);
  private static final Duration VERIFY_PERIOD = Duration.ofSeconds(1);

  private final TaskRunner tasks;
  private final MetadataService metadata;
  private final LockService locks;
  private final LeaseService leases;
  private final VerifyService verify;
  private final InspectService inspect;
  private final SystemCommands commands;
  private final LeaderDuties duties;

  MetadataServices(ServerCore core) {
    MetadataService.Parts parts =
        new MetadataService.Parts(
            core.parts().engine(core.raft()),
            core.state(),
            core.board(),
            core.pools().readers(),
            core.pools().keepAlives(),
            ServerWiring::wallClock,
            Scheduler.current()::nanos,
            core.settings().session());
    tasks = core.tasks();
    core.state().onActivity(tasks::wake);
    metadata = new MetadataService(parts);
    locks = new LockService(parts, metadata);
    leases = new LeaseService(parts, metadata);
    inspect = new InspectService(parts, metadata, locks, core.metrics());
    verify = new VerifyService(parts, core.pools().verifier());
    commands = new SystemCommands(metadata);
    duties = new LeaderDuties(parts, metadata, core.id());
    core.maintenance().addActivities(() -> snapshotActivities(core.state()));
    core.maintenance().addActivities(() -> inlineActivities(core.state()));
    core.maintenance().addActivities(new QuotaWarnings(core.state(), Scheduler.current()::nanos));
  }

  private static List<Activity> inlineActivities(MetadataState state) {
    try (MetaStore.Snapshot view = state.snapshot()) {
      if (new StateFacts(view).hasInlineRoom()) {
        return List.of();
      }
    }
    String detail =
        "small files have filled their %d GiB in the metadata; new ones are stored in blocks"
            .formatted(Limits.INLINE_TOTAL_BYTES_MAX >> 30);
    return List.of(new Activity(Health.INLINE_DATA_FULL, detail, 0, -1, false));
  }

  private static List<Activity> snapshotActivities(MetadataState state) {
    try (MetaStore.Snapshot view = state.snapshot()) {
      String backlog = new StoredSnapshots(view).backlog();
      return backlog == null
          ? List.of()
          : List.of(new Activity("snapshots", backlog, 0, -1, false));
    }
  }

  MetadataService service() {
    return metadata;
  }

  SystemCommands commands() {
    return commands;
  }

  LeaderFigures figures(MetadataState state) {
    return LeaderFigures.of(metadata, state);
  }

  LeaseService leases() {
    return leases;
  }

  VerifyService verify() {
    return verify;
  }

  void lookAtRoom() {
    duties.lookAtRoom();
  }

  /** Starts the background tasks; short ones share the thread of {@code chores}. */
  void schedule(Closing closing, TaskLane chores) {
    chores.repeat(
        TaskSpec.onEveryServer("locks", LOCK_PERIOD).dormantUnless(tasks::isLeading), locks::tick);
    chores.repeat(TaskSpec.onEveryServer("mount-reports", MountReport.PERIOD), inspect::tick);
    closing
        .add("leases", tasks.lane("distfs-leases"))
        .repeat(
            TaskSpec.onEveryServer("leases", LEASE_PERIOD).dormantUnless(tasks::isLeading),
            leases::tick);
    chores.repeat(TaskSpec.onEveryServer("duties", DUTY_PERIOD), duties::run);
    chores.repeat(TaskSpec.onLeader("verify", VERIFY_PERIOD), verify::markDaily);
  }

  void register(Routes routes) {
    leases.register(routes);
    routes.handle(MetadataRpcs.MUTATE, metadata::mutate);
    routes.handle(MetadataRpcs.QUERY, metadata::query);
    routes.handle(MetadataRpcs.KEEP_ALIVE, metadata::keepAlive);
    routes.handle(MetadataRpcs.AWAIT_LOCK, locks::await);
    routes.handle(MetadataRpcs.WITHDRAW_LOCK, locks::withdraw);
    routes.handle(MonitoringRpcs.VERIFY, verify::verify);
    routes.handle(MonitoringRpcs.INSPECT, inspect::inspect);
    routes.handle(MonitoringRpcs.MOUNT_REPORT, inspect::report);
    routes.handle(AdminRpcs.EVICT, inspect::evict);
  }
}
