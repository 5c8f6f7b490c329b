package io.distfs.server;

import io.distfs.server.cluster.ClusterService;
import io.distfs.server.cluster.DataFolder;
import io.distfs.server.cluster.DiskWatch;
import io.distfs.server.cluster.Exchange;
import io.distfs.server.cluster.FolderLayout;
import io.distfs.server.cluster.ReportBoard;
import io.distfs.server.cluster.Reporter;
import io.distfs.server.disk.DiskArray;
import io.distfs.server.disk.RollbackGuard;
import io.distfs.server.maintenance.MaintenanceService;
import io.distfs.server.maintenance.PooledHandler;
import io.distfs.server.membership.FirstContact;
import io.distfs.server.membership.LogNotes;
import io.distfs.server.membership.OldCopies;
import io.distfs.server.membership.Standing;
import io.distfs.server.metadata.MetadataState;
import io.distfs.server.metadata.SystemCommands;
import io.distfs.server.metadata.VerifyService;
import io.distfs.server.namespace.Level;
import io.distfs.server.raft.JRaftEngine;
import io.distfs.server.raft.RaftSettings;
import io.distfs.server.rebuild.DamageWatch;
import io.distfs.server.recovery.BackupService;
import io.distfs.server.security.KnownKeys;
import io.distfs.server.security.MoveGuard;
import io.distfs.server.security.Neighbours;
import io.distfs.server.security.Whereabouts;
import io.distfs.server.store.RocksDbMetaStore;
import io.distfs.server.upgrade.Upgrades;
import io.distfs.shared.ProductVersion;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.http.Endpoints;
import io.distfs.shared.http.Route;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.AccessChange;
import io.distfs.shared.message.Program;
import io.distfs.shared.message.ServerReport;
import io.distfs.shared.metrics.Metrics;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.transport.AdminSocket;
import io.distfs.shared.transport.Identity;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.NettyRpcClient;
import io.distfs.shared.transport.Reception;
import io.distfs.shared.transport.RequestHandler;
import io.distfs.shared.transport.RpcMetrics;
import io.distfs.shared.transport.TransportServer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A whole server, wired by hand from top to bottom. Closed in the reverse order; {@link #close} is
 * to be called once.
 *
 * <p>What its parts take of memory is summed up in {@code docs/operations/deploy.md}.
 */
public final class ServerAssembly implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ServerAssembly.class);

  /** Who is the next leader has to catch up first, which takes milliseconds as a rule. */
  private static final Duration HAND_OVER_MAX = Duration.ofSeconds(3);

  private static final Duration REPORT_PERIOD = Duration.ofSeconds(1);

  /** From a disk that gets full to a leader that lets nothing grow takes two of these. */
  private static final Duration LOOK_PERIOD = Duration.ofMillis(100);

  private final ServerSettings settings;
  private final int levelHighest;
  private final ServerParts parts;
  private final DamageWatch damage;
  private final Consumer<Throwable> onFailure;
  private final Closing closing = new Closing();

  private final ServerNetwork network;
  private final Metrics metrics = new Metrics();
  private final Map<String, Route> routes =
      new ConcurrentHashMap<>(Endpoints.of(metrics, this::whyNotReady));

  /** As formatted; it may get another number before it is wired. */
  private final ServerInfo formatted;

  /** Null where this server knows from the start who it is. */
  private final @Nullable FirstContact contact;

  private final CompletableFuture<Void> blocksOpened = new CompletableFuture<>();
  private volatile @Nullable Wired wired;

  /** What is asked of a server that has begun. */
  private record Wired(
      ServerInfo self,
      JRaftEngine raft,
      DiskArray blocks,
      ReportBoard board,
      Reporter reporter,
      MetadataState state) {}

  private ServerAssembly(
      ServerSettings settings,
      int levelHighest,
      ServerParts parts,
      DamageWatch damage,
      Consumer<Throwable> onFailure) {
    this.damage = damage;
    this.settings = settings;
    this.parts = parts;
    this.levelHighest = levelHighest;
    this.onFailure = onFailure;
    try {
      DataFolder folder = closing.add("data folder", DataFolder.open(settings.data()));
      formatted = folder.self();
      network = new ServerNetwork(settings, folder.layout());
      if (folder.isNew() && folder.isOneOfSeveral()) {
        network.requireAddress(formatted); // the others know no other to begin with
        MonitoringServices.reportNoLeader(folder, metrics, routes);
        contact = contact(folder);
      } else {
        contact = null;
        wired = assemble(folder, null);
      }
    } catch (RuntimeException | Error e) {
      closing.close();
      throw e;
    }
  }

  /**
   * Starts a server on a formatted folder; when this returns it takes requests, but for blocks,
   * which come with {@link #blocksOpened}.
   *
   * @param onFailure told when the server has stopped by itself for good: the process should end
   * @throws FsException with what is wrong and what to do: folder not formatted, in use, of another
   *     cluster; address in use, or not this server's
   */
  public static ServerAssembly start(ServerSettings settings, Consumer<Throwable> onFailure) {
    return start(settings, ServerParts.USUAL, onFailure);
  }

  /** As {@link #start(ServerSettings, Consumer)} with parts of the caller's. */
  public static ServerAssembly start(
      ServerSettings settings, ServerParts parts, Consumer<Throwable> onFailure) {
    return start(settings, parts, new DamageWatch(0), onFailure);
  }

  /** For a caller that acts on damage to the metadata. */
  static ServerAssembly start(
      ServerSettings settings,
      ServerParts parts,
      DamageWatch damage,
      Consumer<Throwable> onFailure) {
    return new ServerAssembly(settings, Level.HIGHEST, parts, damage, onFailure);
  }

  /**
   * As {@link #start(ServerSettings, Consumer)}, as a program of an earlier version would.
   *
   * @param levelHighest the highest level it is to know
   */
  static ServerAssembly start(
      ServerSettings settings, int levelHighest, Consumer<Throwable> onFailure) {
    return new ServerAssembly(
        settings, levelHighest, ServerParts.USUAL, new DamageWatch(0), onFailure);
  }

  /** Has a server without a memory ask the others who it is, and begin when it knows. */
  private FirstContact contact(DataFolder folder) {
    MetadataState.requireKnown(folder.level(), levelHighest);
    Identity identity = Identity.server(folder.map().cluster(), folder.self().id());
    FirstContact asking =
        new FirstContact(folder, closing.add("first contact", network.client(identity)));
    TransportServer transport = closing.add("first transport", network.listen(asking.reception()));
    blocksOpened.complete(null); // it has none, and the others may be started after it
    asking.begin(
        known -> {
          try {
            wired = assemble(known, transport);
          } catch (RuntimeException | Error e) { // nobody waits for the end of this thread
            onFailure.accept(e);
          }
        });
    return asking;
  }

  /** Wires it all, to what listens already if anything does. */
  private Wired assemble(DataFolder folder, @Nullable TransportServer listening) {
    ServerInfo self = folder.self();
    ServerId id = self.id();
    Identity identity = Identity.server(folder.map().cluster(), id);

    // State and blocks.
    RocksDbMetaStore store =
        closing.add("state store", RocksDbMetaStore.open(folder.layout().meta(), settings.store()));
    MetadataState state = MetadataState.open(store, folder.map(), folder.level(), levelHighest);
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
    damage.setPeers(peers.others());
    store.onDamage(damage::found);
    JRaftEngine.prepare(folder.layout().raft(), state);
    RollbackGuard guard =
        new RollbackGuard(folder.layout(), self.uuid(), settings.live().get().disks());
    long appliedAtStart = state.appliedIndex();
    Optional<String> rollback = guard.detect(appliedAtStart);
    if (rollback.isPresent()) {
      throw RollbackGuard.refusal(rollback.get());
    }
    DiskArray blocks = openBlocks(folder, state, guard);

    // Pools, network, consensus.
    ServerPools pools = ServerPools.start(closing, metrics);
    network.follow(keys, peers);
    NettyRpcClient rpc = closing.add("rpc client", network.client(identity));
    RpcMetrics rpcMetrics = new RpcMetrics(metrics);
    rpc.measureWith(rpcMetrics);
    OldCopies oldCopies = new OldCopies(folder, state, onFailure);

    Standing standing = new Standing(folder, peers::others, oldCopies, rpc, onFailure);
    if (listening == null) {
      standing.requireOwnPlace(ownAddresses(folder));
    }
    rpc.keepTo(oldCopies); // not earlier: it refuses every peer until the log is read
    folder.begin(); // from here on it may vote
    JRaftEngine raft =
        closing.add(
            "Raft engine",
            JRaftEngine.start(
                parts.raft(RaftSettings.of(id, folder.map(), folder.layout().raft())),
                parts.state(state),
                rpc,
                onFailure));
    network.catchUpBy(raft);
    oldCopies.logRead(raft.logEndAtStart());
    guard.begin(Math.max(appliedAtStart, raft.logEndAtStart()), DiskServices.progress(state, raft));

    // Services.
    ReportBoard board = new ReportBoard(Scheduler.current()::nanos);
    DiskWatch disk =
        new DiskWatch(
            settings.data(),
            BlockSpace.reserveBytes(settings.data()),
            new ServerRoom(state, store, raft));
    MaintenanceService maintenance = new MaintenanceService(raft, pools.maintenance());
    ServerCore core =
        new ServerCore(
            settings,
            parts,
            folder,
            disk,
            damage,
            state,
            raft,
            peers,
            rpc,
            board,
            pools,
            maintenance,
            metrics,
            routes);
    MetadataServices metadata = new MetadataServices(core);
    VerifyService verify = metadata.verify();
    SystemCommands commands = metadata.commands();
    Upgrades upgrades =
        new Upgrades(
            new Upgrades.Parts(
                raft, state, board, commands, ServerAssembly::wallClock, peers::announced),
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

    // Chores.
    Program program = new Program(levelHighest, ProductVersion.number());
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
    Chores chores = closing.add("chores", new Chores("distfs-chores"));
    Chores looks = closing.add("disk checks", new Chores("distfs-disk"));
    looks.every(
        LOOK_PERIOD,
        "checking the disk",
        () -> {
          if (disk.look() || reporter.isOverdue()) {
            reporter.run();
          }
        });
    looks.every(LOOK_PERIOD, "checking the servers' free space", metadata::lookAtRoom);
    Chores room = closing.add("room", new Chores("distfs-room")); // a round may take minutes
    room.every(REPORT_PERIOD, "freeing disk space", disk::makeRoom);
    room.every(REPORT_PERIOD, "flushing the metadata", store::flushInPause);
    chores.every(REPORT_PERIOD, "reporting to the leader", reporter::run);
    metadata.schedule(closing, chores);
    chores.every(REPORT_PERIOD, "the next level", upgrades::tick);
    members.schedule(chores);
    NetworkChecks.schedule(core, network, closing);
    blockServices.schedule(closing, chores);
    upkeep.schedule(closing, chores);
    rebuilds.schedule(closing, chores);
    repairs.schedule(closing);
    disks.schedule(closing);
    new TrashServices(core, metadata).schedule(closing);

    MonitoringServices monitoring =
        new MonitoringServices(core, blocks, cluster, metadata, upkeep::isScrubOverdue);
    monitoring.schedule(closing);

    // From here on requests come in.
    Map<MessageKind, RequestHandler> adminHandlers =
        new EnumMap<>(members.adminHandlers(upgrades, maintenance));
    adminHandlers.putAll(repairs.adminHandlers(members.relay()));
    RequestHandler evict = metadata.inspect()::evict;
    adminHandlers.put(MessageKind.EVICT, members.relay().fromSocket(MessageKind.EVICT, evict));
    adminHandlers.putAll(monitoring.adminHandlers());
    adminHandlers.put(MessageKind.DISK_ADMIN, disks.adminHandler(members.relay()));
    BackupService backups = new BackupService(folder, state);
    room.every(Duration.ofMinutes(1), "deleting abandoned checkpoints", backups::deleteAbandoned);
    adminHandlers.put(
        MessageKind.BACKUP,
        PooledHandler.ofHeaders(pools.maintenance(), _ -> backups.checkpoint()));
    serveAdmin(folder.layout(), identity, adminHandlers);
    Map<MessageKind, RequestHandler> handlers =
        new EnumMap<>(members.handlers(upgrades, maintenance));
    handlers.putAll(metadata.handlers());
    handlers.putAll(monitoring.handlers());
    handlers.putAll(blockServices.handlers());
    handlers.putAll(upkeep.handlers());
    handlers.putAll(rebuilds.handlers());
    handlers.putAll(EndorsementServices.start(core, members.access(), network.key(), chores));
    handlers.putAll(repairs.handlers(members.relay()));
    handlers.put(MessageKind.DISK_ADMIN, disks::serveRelayed);
    handlers.put(MessageKind.CLUSTER, cluster::cluster);
    handlers.put(MessageKind.SERVER_REPORT, cluster::report);
    handlers.put(MessageKind.EVICT, members.relay().fromServers(evict));
    handlers.put(MessageKind.SERVER_LOAD, rpcMetrics::load);
    handlers.put(MessageKind.RAFT, raft.requests());
    handlers.replaceAll(rpcMetrics::measured);
    String admin = exchange.local().adminSocket();
    Reception reception = new Reception(identity, standing.introducer(state, admin), handlers);
    rpcMetrics.watch(closing.add("transport", receive(reception, listening))); // to be closed first
    return new Wired(self, raft, blocks, board, reporter, state);
  }

  /** Where the original would respond, if this data directory were a copy. */
  private Set<HostPort> ownAddresses(DataFolder folder) {
    HostPort registered = Neighbours.load(folder.layout().neighbours()).address(folder.self().id());
    return Set.copyOf(
        List.of(folder.self().address(), Objects.requireNonNullElse(registered, settings.here())));
  }

  private TransportServer receive(Reception reception, @Nullable TransportServer listening) {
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
      closing.add("admin socket", AdminSocket.bind(socket, identity, handlers));
    } else {
      LOG.warn(
          "no admin socket, so the cluster cannot be changed from this server: the path"
              + " {} is longer than {} bytes",
          socket,
          AdminSocket.PATH_BYTES_MAX);
    }
  }

  /** The tables of many block files take minutes after a crash: the others do not wait for that. */
  private DiskArray openBlocks(DataFolder folder, MetadataState state, RollbackGuard guard) {
    DiskArray blocks = DiskServices.open(settings, folder, state, guard, metrics, closing);
    var _ =
        blocks
            .opened()
            .whenComplete(
                (_, error) -> {
                  if (error == null) {
                    blocksOpened.complete(null);
                    return;
                  }
                  blocksOpened.completeExceptionally(error);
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

  /** This server, as far as it knows: one without a memory may get another number. */
  public ServerInfo self() {
    Wired now = wired;
    return (now == null ? formatted : now.self()).at(settings.here());
  }

  /**
   * Completes when this server answers for its blocks, too; exceptionally with the FsException that
   * {@code onFailure} is told, when it never will.
   */
  public CompletableFuture<Void> blocksOpened() {
    return blocksOpened;
  }

  /** Whether this server leads and knows its own space: then clients get everything from it. */
  public boolean isReady() {
    Wired now = wired;
    if (now == null || !now.raft().isLeader() || !now.blocks().isOpen()) {
      return false;
    }
    if (now.board().last(now.self().id()) == null) {
      now.reporter().run(); // without waiting for the next round
    }
    return true;
  }

  /** What to serve over HTTP. A server that still waits for its peers adds routes later. */
  public Map<String, Route> routes() {
    return Collections.unmodifiableMap(routes);
  }

  /** This server's metrics; a mount in the same process may add its own. */
  public Metrics metrics() {
    return metrics;
  }

  private @Nullable String whyNotReady() {
    Wired now = wired;
    if (now == null || now.raft().leader() == null) {
      return "no leader";
    }
    if (!now.raft().isCaughtUp()) {
      return "catching up with the leader";
    }
    return now.blocks().isOpen() ? null : "opening the block files";
  }

  /** Takes a snapshot of the state now, so that the Raft log before the last one can go. */
  CompletableFuture<Void> snapshot() {
    return Objects.requireNonNull(wired, "has not begun").raft().snapshot();
  }

  /** Before an orderly stop: waits some seconds at most for what mounts have dirty. */
  public void awaitLastChanges() {
    Wired now = wired;
    if (now != null) {
      LastChanges.await(now.state());
    }
  }

  /** Lets another server lead, takes no more requests, then ends everything in order; bounded. */
  @Override
  public void close() {
    if (contact != null) {
      contact.close();
    }
    handOver();
    closing.close();
  }

  /** With a damaged log it runs on, but starts again only once the others have a quorum. */
  boolean canRestartWith(Set<ServerId> others) {
    Wired now = wired;
    return now == null
        || now.raft().group().hasQuorum(others)
        || now.raft().verifyLog(() -> false) == null;
  }

  /** Lets another server lead, if this one does; waits some seconds at most. */
  void handOver() {
    Wired now = wired;
    if (now != null) {
      now.raft().handOver(HAND_OVER_MAX);
    }
  }
}
