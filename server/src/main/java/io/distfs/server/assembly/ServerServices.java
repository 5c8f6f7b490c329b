package io.distfs.server.assembly;

import io.distfs.server.access.Denials;
import io.distfs.server.cluster.ClusterService;
import io.distfs.server.cluster.Exchange;
import io.distfs.server.cluster.Reporter;
import io.distfs.server.disk.DiskArray;
import io.distfs.server.membership.LogNotes;
import io.distfs.server.membership.Standing;
import io.distfs.server.metadata.SystemCommands;
import io.distfs.server.monitor.OwnReport;
import io.distfs.server.offload.StoreFences;
import io.distfs.server.recovery.BackupService;
import io.distfs.server.security.KnownKeys;
import io.distfs.server.security.MoveGuard;
import io.distfs.server.store.DurableMetaStore;
import io.distfs.server.task.TaskLane;
import io.distfs.server.task.TaskRunner;
import io.distfs.server.task.TaskSpec;
import io.distfs.server.upgrade.CatchUp;
import io.distfs.server.upgrade.Upgrades;
import io.distfs.shared.ProductVersion;
import io.distfs.shared.message.AccessChange;
import io.distfs.shared.message.Program;
import io.distfs.shared.message.ServerReport;
import io.distfs.shared.route.Routes;
import io.distfs.shared.transport.AdminRpcs;
import io.distfs.shared.transport.ClusterRpcs;
import io.distfs.shared.transport.InspectRpcs;
import io.distfs.shared.transport.RpcMetrics;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Wires all services of a server whose stores are open and whose Raft engine runs: first the
 * services, then their tasks, then their requests. Used by one thread.
 */
final class ServerServices {
  private static final Duration REPORT_PERIOD = Duration.ofSeconds(1);

  /** From a disk that gets full to a leader that lets nothing grow takes two of these. */
  private static final Duration LOOK_PERIOD = Duration.ofMillis(100);

  private final ServerCore core;
  private final Parts parts;
  private final MetadataServices metadata;
  private final Upgrades upgrades;
  private final MemberServices members;
  private final BlockServices blockServices;
  private final DiskServices disks;
  private final RepairServices repairs;
  private final RebuildServices rebuilds;
  private final UpkeepServices upkeep;
  private final Exchange exchange;
  private final ClusterService cluster;
  private final Reporter reporter;

  /** What only some services need, beside the {@link ServerCore}. */
  record Parts(
      DurableMetaStore store,
      DiskArray blocks,
      KnownKeys keys,
      CatchUp catchUp,
      Standing standing,
      ServerNetwork network,
      RpcMetrics rpcMetrics,
      Consumer<Throwable> onFailure) {}

  ServerServices(ServerCore core, Parts parts) {
    this.core = core;
    this.parts = parts;
    metadata = MetadataServices.of(core);
    SystemCommands commands = metadata.commands();
    upgrades = newUpgrades(commands);
    members = newMembers(commands);
    blockServices = new BlockServices(core, parts.blocks());
    disks = new DiskServices(core, parts.blocks());
    repairs = new RepairServices(core, parts.blocks(), blockServices, commands);

    rebuilds = new RebuildServices(core, parts.store(), commands);
    upkeep = new UpkeepServices(core, parts, metadata, blockServices, rebuilds.scrub());
    exchange =
        new ServerExchange(
            core.state(),
            core.peers(),
            members,
            core.board(),
            upgrades,
            metadata.verify(),
            repairs.repair(),
            metadata.leases(),
            core.folder(),
            parts.onFailure());
    cluster =
        new ClusterService(
            core.id(),
            new MoveGuard(core.peers(), core.rpc()::greet),
            core.raft(),
            core.board(),
            exchange);
    reporter = newReporter();
  }

  private Upgrades newUpgrades(SystemCommands commands) {
    return new Upgrades(
        new Upgrades.Parts(
            core.raft(),
            core.state(),
            core.board(),
            commands,
            ServerWiring::wallClock,
            core.peers()::announced,
            metadata.localClients()),
        core.folder().layout().upgrade());
  }

  private MemberServices newMembers(SystemCommands commands) {
    return new MemberServices(
        new MemberServices.Parts(
            core.folder(),
            core.raft(),
            core.state(),
            commands,
            parts.keys(),
            core.peers(),
            core.rpc(),
            core.board(),
            parts.standing(),
            core.parts().logNotes(LogNotes.PERIOD)));
  }

  private Reporter newReporter() {
    Program program = new Program(core.state().levelHighest(), ProductVersion.number());
    OwnReport own =
        new OwnReport(
            core.id(),
            parts.blocks(),
            parts.store(),
            core.state(),
            blockServices.reclaimer(),
            core.dataDisk(),
            repairs::storeReport);
    AccessChange.AddServer key = OwnKey.of(core.folder(), core.settings().address());
    Supplier<ServerReport> report =
        () ->
            core.parts()
                .report(own.get())
                .withProgram(program, metadata.verify().lastSum())
                .withSession(core.settings().session().toMillis())
                .withKey(key)
                .withPlace(core.settings().here());
    return new Reporter(
        new Reporter.Parts(
            core.raft(),
            core.peers()::address,
            core.peers()::strayed,
            report,
            core.board(),
            exchange,
            core.rpc()));
  }

  /** Starts the background tasks, and returns the routes of all requests. */
  Routes start(Closing closing) {
    TaskRunner tasks = core.tasks();
    TaskLane chores = closing.add("chores", tasks.lane("distfs-chores"));
    TaskLane looks = closing.add("disk checks", tasks.lane("distfs-disk"));
    looks.repeat(TaskSpec.fromStart("disk-space", LOOK_PERIOD), this::checkDisk);
    looks.repeat(
        TaskSpec.onLeader("cluster-space", LOOK_PERIOD), () -> metadata.lookAtRoom(core.id()));
    TaskLane room = closing.add("room", tasks.lane("distfs-room")); // a round may take minutes
    room.repeat(TaskSpec.fromStart("free-space", REPORT_PERIOD), core.dataDisk()::makeRoom);
    room.repeat(TaskSpec.onEveryServer("flush", REPORT_PERIOD), parts.store()::flushInPause);
    chores.repeat(TaskSpec.fromStart("report", REPORT_PERIOD), reporter::run);
    metadata.schedule(closing, tasks, chores);
    chores.repeat(TaskSpec.onLeader("upgrade", REPORT_PERIOD), upgrades::tick);
    if (!parts.catchUp().isDone()) {
      chores.repeat(
          TaskSpec.fromStart("catch-up", LOOK_PERIOD)
              .dormantUnless(() -> !parts.catchUp().isDone()),
          () -> parts.catchUp().raiseIfLeading(core.raft(), metadata.commands()));
    }
    members.schedule(chores);
    NetworkChecks.schedule(core, parts.network(), closing);
    blockServices.schedule(closing, chores);
    upkeep.schedule(closing, chores);
    upkeep.stores().schedule(closing, looks);
    rebuilds.schedule(closing, chores);
    repairs.schedule(closing);
    disks.schedule(closing);
    new TrashServices(core, metadata).schedule(closing);

    MonitoringServices monitoring =
        new MonitoringServices(core, parts.blocks(), cluster, metadata, upkeep::isScrubOverdue);
    upkeep.pauseIndexingWhile(monitoring::isAnyMetadataDiskShort);
    monitoring.schedule(closing);
    core.maintenance().addActivities(tasks::activities);
    closing.add("tasks", tasks::stop); // before any of the lanes is closed

    Routes routes = routes(monitoring);
    BackupService backups = new BackupService(core.folder(), core.state());
    room.repeat(
        TaskSpec.onEveryServer("checkpoints", Duration.ofMinutes(1)), backups::deleteAbandoned);
    routes.serve(AdminRpcs.BACKUP, core.pools().maintenance(), _ -> backups.checkpoint());
    EndorsementServices.start(core, members.access(), parts.network().key(), chores, routes);
    return routes;
  }

  private void checkDisk() {
    if (core.dataDisk().look() || reporter.isOverdue()) {
      reporter.run();
    }
  }

  private Routes routes(MonitoringServices monitoring) {
    Routes routes = new Routes(members.relay());
    members.register(routes);
    core.maintenance().register(routes);
    metadata.register(routes);
    monitoring.register(routes);
    blockServices.register(routes, metadata.scopes());
    upkeep.register(routes);
    rebuilds.register(routes);
    repairs.register(routes);
    disks.register(routes);
    routes.handle(AdminRpcs.UPGRADE, upgrades::upgrade);
    routes.handle(ClusterRpcs.CLUSTER, (_, call) -> cluster.cluster(call));
    routes.handle(
        ClusterRpcs.SERVER_REPORT,
        (report, call) -> {
          metadata.localClients().heard(report.server(), call.request());
          cluster.report(report, call);
        });
    routes.serve(InspectRpcs.SERVER_LOAD, _ -> parts.rpcMetrics().load());
    return routes;
  }

  Denials denials() {
    return metadata.scopes().denials();
  }

  Reporter reporter() {
    return reporter;
  }

  StoreFences fences() {
    return upkeep.stores().fences();
  }

  String adminSocket() {
    return exchange.local().adminSocket();
  }
}
