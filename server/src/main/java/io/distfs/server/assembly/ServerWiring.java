package io.distfs.server.assembly;

import io.distfs.rules.row.Level;
import io.distfs.server.cluster.ClusterService;
import io.distfs.server.cluster.DataFolder;
import io.distfs.server.cluster.DiskWatch;
import io.distfs.server.cluster.Exchange;
import io.distfs.server.cluster.FolderLayout;
import io.distfs.server.cluster.ReportBoard;
import io.distfs.server.cluster.Reporter;
import io.distfs.server.damage.MetadataDamage;
import io.distfs.server.disk.BlockSpace;
import io.distfs.server.disk.DiskArray;
import io.distfs.server.disk.RollbackGuard;
import io.distfs.server.maintenance.MaintenanceService;
import io.distfs.server.membership.LogNotes;
import io.distfs.server.membership.OldCopies;
import io.distfs.server.membership.Standing;
import io.distfs.server.metadata.MetadataState;
import io.distfs.server.metadata.SystemCommands;
import io.distfs.server.metadata.VerifyService;
import io.distfs.server.monitor.OwnReport;
import io.distfs.server.offload.StoreFences;
import io.distfs.server.raft.RaftMember;
import io.distfs.server.raft.RaftSettings;
import io.distfs.server.rebuild.DamageWatch;
import io.distfs.server.recovery.BackupService;
import io.distfs.server.security.KnownKeys;
import io.distfs.server.security.MoveGuard;
import io.distfs.server.security.Neighbours;
import io.distfs.server.security.Whereabouts;
import io.distfs.server.session.ReadOnlyThrottle;
import io.distfs.server.store.DurableMetaStore;
import io.distfs.server.task.TaskLane;
import io.distfs.server.task.TaskRunner;
import io.distfs.server.task.TaskSpec;
import io.distfs.server.upgrade.Upgrades;
import io.distfs.shared.ProductVersion;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.http.Route;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.AccessChange;
import io.distfs.shared.message.Program;
import io.distfs.shared.message.ServerReport;
import io.distfs.shared.metrics.Metrics;
import io.distfs.shared.route.Routes;
import io.distfs.shared.runtime.Ordered;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.transport.AdminRpcs;
import io.distfs.shared.transport.AdminSocket;
import io.distfs.shared.transport.ClusterRpcs;
import io.distfs.shared.transport.Identity;
import io.distfs.shared.transport.Listener;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.MonitoringRpcs;
import io.distfs.shared.transport.PeerRpc;
import io.distfs.shared.transport.Reception;
import io.distfs.shared.transport.RequestHandler;
import io.distfs.shared.transport.RpcMetrics;
import java.nio.file.FileStore;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Wires the services of one server by hand, from top to bottom. Used once, by one thread. */
public final class ServerWiring {
  private static final Logger LOG = LoggerFactory.getLogger(ServerWiring.class);
  private static final Duration REPORT_PERIOD = Duration.ofSeconds(1);

  /** From a disk that gets full to a leader that lets nothing grow takes two of these. */
  private static final Duration LOOK_PERIOD = Duration.ofMillis(100);

  private final Parts server;
  private final ServerSettings settings;
  private final ServerParts parts;
  private final Platform platform;
  private final Closing closing;
  private final Consumer<Throwable> onFailure;
  private final ServerNetwork network;

  /**
   * What a server has before it is wired.
   *
   * @param levelHighest the highest feature level that it knows
   * @param closing gets all that is to be closed
   * @param blocksOpened completed once the server answers for its blocks
   */
  public record Parts(
      ServerSettings settings,
      int levelHighest,
      ServerParts parts,
      DamageWatch damage,
      Consumer<Throwable> onFailure,
      Closing closing,
      Metrics metrics,
      Map<String, Route> routes,
      CompletableFuture<Void> blocksOpened) {}

  /** What is asked of a server that has begun. */
  public record Wired(
      ServerInfo self,
      RaftMember raft,
      DiskArray blocks,
      ReportBoard board,
      Reporter reporter,
      MetadataState state,
      StoreFences fences) {}

  /** For a server with these parts. */
  public ServerWiring(Parts server, ServerNetwork network) {
    this.server = server;
    this.settings = server.settings();
    this.parts = server.parts();
    this.platform = parts.platform();
    this.closing = server.closing();
    this.onFailure = server.onFailure();
    this.network = network;
  }

  /** Wires it all, to what listens already if anything does. */
  public Wired assemble(DataFolder folder, @Nullable Listener listening) {
    ServerInfo self = folder.self();
    ServerId id = self.id();
    Identity identity = Identity.server(folder.map().cluster(), id);

    // State and blocks.
    DurableMetaStore store =
        closing.add("state store", platform.openStore(folder.layout().meta(), settings.store()));
    MetadataState state =
        MetadataState.open(store, folder.map(), folder.level(), server.levelHighest());
    KnownKeys keys = new KnownKeys(state, Neighbours.load(folder.layout().neighbours()));
    if (state.level() < Level.JOINING) {
      network.requireAddress(self); // the cluster cannot learn another one yet
    }
    Whereabouts peers =
        new Whereabouts(
            new Whereabouts.Own(id, settings.here(), settings.address()),
            settings.peer(),
            state,
            keys);
    state.locateBy(peers::address);
    server.damage().setPeers(peers.others());
    store.onDamage(server.damage()::found);
    platform.prepareLog(folder.layout().raft(), state);
    RollbackGuard guard =
        new RollbackGuard(folder.layout(), self.uuid(), settings.live().get().disks());
    long appliedAtStart = state.appliedIndex();
    Optional<String> rollback = guard.detect(appliedAtStart, platform::storedLogEnd);
    if (rollback.isPresent()) {
      throw RollbackGuard.refusal(rollback.get());
    }
    TaskRunner tasks =
        new TaskRunner(
            state::level,
            failure -> MetadataDamage.in(failure) != null,
            Scheduler.current()::nanos);
    tasks.export(server.metrics());
    DiskArray blocks = openBlocks(folder, state, guard, tasks);

    // Pools, network, consensus.
    ServerPools pools = ServerPools.start(closing, server.metrics());
    network.follow(keys, peers);
    PeerRpc rpc = closing.add("rpc client", network.client(identity));
    RpcMetrics rpcMetrics = new RpcMetrics(server.metrics());
    rpc.measureWith(rpcMetrics);
    OldCopies oldCopies = new OldCopies(folder, state, onFailure);

    Standing standing = new Standing(folder, peers::others, oldCopies, rpc, onFailure);
    if (listening == null) {
      standing.requireOwnPlace(ownAddresses(folder));
    }
    rpc.keepTo(oldCopies); // not earlier: it refuses every peer until the log is read
    folder.begin(); // from here on it may vote
    RaftMember raft =
        closing.add(
            "Raft engine",
            platform.startMember(
                parts.raft(RaftSettings.of(id, folder.map(), folder.layout().raft())),
                parts.state(state),
                rpc,
                onFailure));
    network.catchUpBy(raft);
    tasks.leadBy(() -> raft.isLeader() ? raft.term() : TaskRunner.NOT_LEADING);
    oldCopies.logRead(raft.logEndAtStart());
    guard.begin(Math.max(appliedAtStart, raft.logEndAtStart()), DiskServices.progress(state, raft));

    // Services.
    ReportBoard board = new ReportBoard(Scheduler.current()::nanos);
    FileStore filesystem = platform.filesystem(settings.data());
    DiskWatch disk =
        new DiskWatch(
            filesystem, BlockSpace.reserveBytes(filesystem), new ServerRoom(state, store, raft));
    MaintenanceService maintenance = new MaintenanceService(raft, pools.maintenance());
    ServerCore core =
        new ServerCore(
            settings,
            parts,
            folder,
            disk,
            server.damage(),
            state,
            raft,
            peers,
            rpc,
            board,
            pools,
            maintenance,
            tasks,
            server.metrics(),
            server.routes());
    MetadataServices metadata = MetadataServices.of(core);
    VerifyService verify = metadata.verify();
    SystemCommands commands = metadata.commands();
    Upgrades upgrades =
        new Upgrades(
            new Upgrades.Parts(
                raft, state, board, commands, ServerWiring::wallClock, peers::announced),
            folder.layout().upgrade());
    MemberServices members =
        new MemberServices(
            new MemberServices.Parts(
                folder,
                raft,
                state,
                commands,
                keys,
                peers,
                rpc,
                board,
                standing,
                parts.logNotes(LogNotes.PERIOD)));
    BlockServices blockServices = new BlockServices(core, blocks);
    DiskServices disks = new DiskServices(core, blocks);
    RepairServices repairs = new RepairServices(core, blocks, blockServices, commands);

    RebuildServices rebuilds = new RebuildServices(core, store, commands);
    UpkeepServices upkeep =
        new UpkeepServices(core, blocks, metadata, blockServices, rebuilds.scrub());
    Exchange exchange =
        new ServerExchange(
            state,
            peers,
            members,
            board,
            upgrades,
            verify,
            repairs.repair(),
            metadata.leases(),
            folder,
            onFailure);
    ClusterService cluster =
        new ClusterService(id, new MoveGuard(peers, rpc::greet), raft, board, exchange);

    // Background tasks.
    Program program = new Program(server.levelHighest(), ProductVersion.number());
    OwnReport own =
        new OwnReport(
            id, blocks, store, state, blockServices.reclaimer(), disk, repairs::storeReport);
    AccessChange.AddServer key = OwnKey.of(folder, settings.address());
    Supplier<ServerReport> report =
        () ->
            parts
                .report(own.get())
                .withProgram(program, verify.lastSum())
                .withSession(settings.session().toMillis())
                .withKey(key)
                .withPlace(settings.here());
    Reporter reporter =
        new Reporter(
            new Reporter.Parts(raft, peers::address, peers::strayed, report, board, exchange, rpc));
    TaskLane chores = closing.add("chores", tasks.lane("distfs-chores"));
    TaskLane looks = closing.add("disk checks", tasks.lane("distfs-disk"));
    looks.repeat(
        TaskSpec.onEveryServer("disk-space", LOOK_PERIOD),
        () -> {
          if (disk.look() || reporter.isOverdue()) {
            reporter.run();
          }
        });
    looks.repeat(TaskSpec.onLeader("cluster-space", LOOK_PERIOD), () -> metadata.lookAtRoom(id));
    TaskLane room = closing.add("room", tasks.lane("distfs-room")); // a round may take minutes
    room.repeat(TaskSpec.onEveryServer("free-space", REPORT_PERIOD), disk::makeRoom);
    room.repeat(TaskSpec.onEveryServer("flush", REPORT_PERIOD), store::flushInPause);
    chores.repeat(TaskSpec.onEveryServer("report", REPORT_PERIOD), reporter::run);
    metadata.schedule(closing, tasks, chores);
    chores.repeat(TaskSpec.onLeader("upgrade", REPORT_PERIOD), upgrades::tick);
    members.schedule(chores);
    NetworkChecks.schedule(core, network, closing);
    blockServices.schedule(closing, chores);
    upkeep.schedule(closing, chores);
    upkeep.stores().schedule(closing, looks);
    rebuilds.schedule(closing, chores);
    repairs.schedule(closing);
    disks.schedule(closing);
    new TrashServices(core, metadata).schedule(closing);

    MonitoringServices monitoring =
        new MonitoringServices(core, blocks, cluster, metadata, upkeep::isScrubOverdue);
    monitoring.schedule(closing);
    maintenance.addActivities(tasks::activities);
    closing.add("tasks", tasks::stop); // before any of the lanes is closed

    // Requests.
    Routes routes = new Routes(members.relay());
    members.register(routes);
    maintenance.register(routes);
    metadata.register(routes);
    monitoring.register(routes);
    blockServices.register(routes);
    upkeep.register(routes);
    rebuilds.register(routes);
    repairs.register(routes);
    disks.register(routes);
    routes.handle(AdminRpcs.UPGRADE, upgrades::upgrade);
    routes.handle(ClusterRpcs.CLUSTER, (_, call) -> cluster.cluster(call));
    routes.handle(ClusterRpcs.SERVER_REPORT, cluster::report);
    routes.serve(MonitoringRpcs.SERVER_LOAD, _ -> rpcMetrics.load());
    BackupService backups = new BackupService(folder, state);
    room.repeat(
        TaskSpec.onEveryServer("checkpoints", Duration.ofMinutes(1)), backups::deleteAbandoned);
    routes.serve(AdminRpcs.BACKUP, pools.maintenance(), _ -> backups.checkpoint());
    EndorsementServices.start(core, members.access(), network.key(), chores, routes);

    // From here on requests come in.
    serveAdmin(folder.layout(), identity, routes.socketHandlers());
    // Last: the simulation takes this call to mean that the member can be reached.
    routes.handleRaw(MessageKind.RAFT, raft.requests());
    ReadOnlyThrottle throttle = new ReadOnlyThrottle(Scheduler.current()::nanos);
    Map<MessageKind, RequestHandler> handlers =
        routes.networkHandlers(rpcMetrics::measured, throttle::limit);
    String admin = exchange.local().adminSocket();
    Reception reception = new Reception(identity, standing.introducer(state, admin), handlers);
    closing
        .add("transport", receive(reception, listening))
        .measureWith(rpcMetrics); // to be closed first
    return new Wired(self, raft, blocks, board, reporter, state, upkeep.stores().fences());
  }

  /** Where the original would respond, if this data directory were a copy. */
  private Set<HostPort> ownAddresses(DataFolder folder) {
    HostPort registered = Neighbours.load(folder.layout().neighbours()).address(folder.self().id());
    return Ordered.copyOf(
        List.of(folder.self().address(), Objects.requireNonNullElse(registered, settings.here())));
  }

  private Listener receive(Reception reception, @Nullable Listener listening) {
    if (listening == null) {
      return network.listen(reception);
    }
    listening.receive(reception);
    return listening;
  }

  /** What changes the cluster is served here, and nowhere else. */
  private void serveAdmin(
      FolderLayout layout, Identity identity, Map<MessageKind, RequestHandler> handlers) {
    Path socket = layout.adminSocket().toAbsolutePath().normalize();
    if (AdminSocket.fits(socket)) {
      closing.add("admin socket", platform.listenForAdministrators(socket, identity, handlers));
    } else {
      LOG.warn(
          "no admin socket, so the cluster cannot be changed from this server: the path"
              + " {} is longer than {} bytes",
          socket,
          AdminSocket.PATH_BYTES_MAX);
    }
  }

  /** The tables of many block files take minutes after a crash: the others do not wait for that. */
  private DiskArray openBlocks(
      DataFolder folder, MetadataState state, RollbackGuard guard, TaskRunner tasks) {
    DiskArray blocks = DiskServices.open(server, folder, state, guard, tasks);
    var _ =
        blocks
            .opened()
            .whenComplete(
                (_, error) -> {
                  if (error == null) {
                    server.blocksOpened().complete(null);
                    return;
                  }
                  server.blocksOpened().completeExceptionally(error);
                  if (!(error instanceof CancellationException)) {
                    onFailure.accept(error);
                  }
                });
    return blocks;
  }

  static Timestamp wallClock() {
    Instant now = Scheduler.current().now();
    return new Timestamp(now.getEpochSecond(), now.getNano());
  }
}
