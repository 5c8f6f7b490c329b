package io.distfs.server.assembly;

import io.distfs.rules.query.StateFacts;
import io.distfs.rules.query.StoredSnapshots;
import io.distfs.rules.row.Limits;
import io.distfs.rules.row.MetaStore;
import io.distfs.server.access.ScopeChecks;
import io.distfs.server.frontend.InspectService;
import io.distfs.server.frontend.LeaseService;
import io.distfs.server.frontend.MutationService;
import io.distfs.server.frontend.QueryService;
import io.distfs.server.lease.FairGrantPolicy;
import io.distfs.server.lease.GrantPolicy;
import io.distfs.server.lease.LateDeliveries;
import io.distfs.server.lease.LeaseInspection;
import io.distfs.server.lease.LeaseManager;
import io.distfs.server.lock.LockAdmission;
import io.distfs.server.lock.LockService;
import io.distfs.server.metadata.AuditLogger;
import io.distfs.server.metadata.Batcher;
import io.distfs.server.metadata.CollectionPace;
import io.distfs.server.metadata.LeaderDuties;
import io.distfs.server.metadata.LeaderFigures;
import io.distfs.server.metadata.Leadership;
import io.distfs.server.metadata.MetadataContext;
import io.distfs.server.metadata.MetadataState;
import io.distfs.server.metadata.QuotaWarnings;
import io.distfs.server.metadata.SystemCommands;
import io.distfs.server.metadata.VerifyService;
import io.distfs.server.session.OrphanPositions;
import io.distfs.server.session.ReadOnlySessions;
import io.distfs.server.session.SessionExpiry;
import io.distfs.server.session.SessionService;
import io.distfs.server.session.SessionWatch;
import io.distfs.server.space.SpaceAdmission;
import io.distfs.server.task.TaskLane;
import io.distfs.server.task.TaskRunner;
import io.distfs.server.task.TaskSpec;
import io.distfs.server.upgrade.LocalClients;
import io.distfs.shared.health.Health;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.inspect.MountReport;
import io.distfs.shared.maintenance.Activity;
import io.distfs.shared.route.Routes;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.transport.AdminRpcs;
import io.distfs.shared.transport.InspectRpcs;
import io.distfs.shared.transport.MetadataRpcs;
import io.distfs.shared.transport.MonitoringRpcs;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Wires the services for metadata: mutations, queries, sessions, locks and leases. */
public final class MetadataServices {
  private static final Duration DUTY_PERIOD = Duration.ofMillis(500);
  private static final Duration LOCK_PERIOD = Duration.ofMillis(250);
  private static final Duration LEASE_PERIOD = Duration.ofMillis(100);
  private static final Duration VERIFY_PERIOD = Duration.ofSeconds(1);

  private final MetadataContext context;
  private final Batcher batcher;
  private final LeaseManager manager;
  private final SessionExpiry expiry;
  private final LateDeliveries deliveries;
  private final OrphanPositions positions;
  private final SpaceAdmission space;
  private final SessionService sessions;
  private final MutationService mutations;
  private final QueryService queries;
  private final LockService locks;
  private final LeaseService leases;
  private final VerifyService verify;
  private final InspectService inspect;
  private final SystemCommands commands;
  private final LeaderDuties duties;
  private final ScopeChecks scopes;
  private final LocalClients localClients;

  /**
   * Builds the services and has them follow the state. Starts no task, so it needs no server.
   *
   * @param verifier the pool for checks of the whole state
   * @param policies makes the lease policy of each term
   */
  public MetadataServices(
      MetadataContext context, Executor verifier, Supplier<GrantPolicy> policies) {
    this.context = context;
    MetadataState state = context.state();
    LongSupplier nanoClock = context.nanoClock();
    scopes = new ScopeChecks(state);
    SessionWatch watch = new SessionWatch();
    ReadOnlySessions readOnly = new ReadOnlySessions(state::snapshot, nanoClock.getAsLong());
    CollectionPace pace = new CollectionPace(nanoClock.getAsLong());

    batcher = new Batcher(context.raft(), context.clock(), nanoClock);
    manager = new LeaseManager(context, batcher, watch::isStale, policies);
    commands = new SystemCommands(batcher, manager);
    positions = new OrphanPositions(context, commands);
    localClients = new LocalClients(state);
    sessions = new SessionService(context, watch, readOnly, positions, scopes, localClients);
    expiry =
        new SessionExpiry(
            context,
            new SessionExpiry.Parts(watch, manager.leases(), commands, readOnly, positions));
    space =
        new SpaceAdmission(
            new SpaceAdmission.Parts(
                state::snapshot,
                state::clusterMap,
                context.board(),
                readOnly::writersAmong,
                context.clock(),
                nanoClock));
    LockAdmission lockAdmission = new LockAdmission(state, manager.delegations(), expiry, readOnly);
    mutations =
        new MutationService(
            context,
            new MutationService.Parts(
                sessions, space, lockAdmission, pace, manager.changes(), scopes));
    queries =
        new QueryService(
            context, new QueryService.Parts(manager, space, lockAdmission, sessions, scopes));
    deliveries = new LateDeliveries(context, watch, manager, commands);
    manager.afterRound(
        () -> {
          expiry.endStaleWriters();
          deliveries.run();
        });
    state.onApplied(deliveries::applied);
    state.onApplied(expiry::applied);
    state.onLeadership(new TermChanges());

    locks = new LockService(context, sessions, watch, manager.delegations(), scopes);
    leases =
        new LeaseService(
            context,
            new LeaseService.Parts(
                sessions, mutations, queries, space, commands, manager, deliveries, scopes));
    inspect = new InspectService(context, sessions, watch, manager, locks);
    verify = new VerifyService(context, verifier);
    duties = new LeaderDuties(context, commands, space, pace, expiry::allowsCollection);
  }

  private final class TermChanges implements Leadership {
    @Override
    public void began(long term) {
      deliveries.restart();
      manager.began(term);
      expiry.restart();
      context.board().restart();
      space.restart();
    }

    @Override
    public void ended() {
      manager.ended(); // first: what it let in must not stay in the queue for a later term
      batcher.redirectQueued();
    }
  }

  /** The services of a server, with their metrics and status lines. */
  static MetadataServices of(ServerCore core) {
    MetadataContext context =
        new MetadataContext(
            core.parts().engine(core.raft()),
            core.state(),
            core.board(),
            core.pools().readers(),
            core.pools().keepAlives(),
            ServerWiring::wallClock,
            Scheduler.current()::nanos,
            core.settings().session());
    core.state().onActivity(core.tasks()::wake);
    AuditLogger.follow(core.state());
    MetadataServices services =
        new MetadataServices(
            context,
            core.pools().verifier(),
            () -> core.parts().grantPolicy(new FairGrantPolicy()));
    services.inspect.exportTo(core.metrics());
    services.queries.exportTo(core.metrics());
    services.scopes.denials().exportTo(core.metrics());
    services.verify.takeTurnsAs(core.id());
    core.tasks().exportReads("state-check", services.verify.reads());
    core.maintenance().addActivities(() -> snapshotActivities(core.state()));
    core.maintenance().addActivities(() -> inlineActivities(core.state()));
    core.maintenance().addActivities(new QuotaWarnings(core.state(), Scheduler.current()::nanos));
    return services;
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

  ScopeChecks scopes() {
    return scopes;
  }

  SpaceAdmission space() {
    return space;
  }

  public SystemCommands commands() {
    return commands;
  }

  LeaderFigures figures() {
    LeaseInspection counts = manager.inspection();
    return LeaderFigures.of(context.state(), space, counts.leaseCount(), counts.recallCount());
  }

  public LeaseManager leases() {
    return manager;
  }

  VerifyService verify() {
    return verify;
  }

  void lookAtRoom(ServerId self) {
    duties.lookAtRoom(self);
  }

  /** One round. Sessions come first: the end of one delays the collection of orphans. */
  public void runDuties() {
    expiry.run(space::isShort);
    if (expiry.allowsCollection()) {
      positions.run();
    }
    duties.run();
  }

  /** Starts the background tasks; short ones share the thread of {@code chores}. */
  void schedule(Closing closing, TaskRunner tasks, TaskLane chores) {
    chores.repeat(
        TaskSpec.onEveryServer("locks", LOCK_PERIOD).dormantUnless(tasks::isLeading), locks::tick);
    chores.repeat(TaskSpec.onEveryServer("mount-reports", MountReport.PERIOD), inspect::tick);
    closing
        .add("leases", tasks.lane("distfs-leases"))
        .repeat(
            TaskSpec.onEveryServer("leases", LEASE_PERIOD).dormantUnless(tasks::isLeading),
            manager::tick);
    chores.repeat(TaskSpec.onEveryServer("duties", DUTY_PERIOD), this::runDuties);
    chores.repeat(TaskSpec.onLeader("verify", VERIFY_PERIOD), verify::markDaily);
  }

  /** Adds the requests by which clients use the filesystem. */
  public void registerFilesystem(Routes routes) {
    leases.register(routes);
    routes.handle(MetadataRpcs.MUTATE, mutations::mutate);
    routes.handle(MetadataRpcs.QUERY, queries::query);
    routes.handle(MetadataRpcs.KEEP_ALIVE, sessions::keepAlive);
    routes.handle(MetadataRpcs.AWAIT_LOCK, locks::await);
    routes.handle(MetadataRpcs.WITHDRAW_LOCK, locks::withdraw);
  }

  public InspectService inspect() {
    return inspect;
  }

  LocalClients localClients() {
    return localClients;
  }

  void register(Routes routes) {
    registerFilesystem(routes);
    routes.handle(MonitoringRpcs.VERIFY, verify::verify);
    routes.handle(InspectRpcs.INSPECT, inspect::inspect);
    routes.handle(InspectRpcs.MOUNT_REPORT, inspect::report);
    routes.handle(AdminRpcs.EVICT, inspect::evict);
  }
}
