package io.distfs.server.assembly;

import io.distfs.server.cluster.DataFolder;
import io.distfs.server.cluster.DiskWatch;
import io.distfs.server.cluster.FolderLayout;
import io.distfs.server.cluster.ReportBoard;
import io.distfs.server.cluster.Reporter;
import io.distfs.server.damage.MetadataDamage;
import io.distfs.server.disk.BlockSpace;
import io.distfs.server.disk.DiskArray;
import io.distfs.server.disk.RollbackGuard;
import io.distfs.server.maintenance.MaintenanceService;
import io.distfs.server.membership.OldCopies;
import io.distfs.server.membership.Standing;
import io.distfs.server.metadata.MetadataState;
import io.distfs.server.offload.StoreFences;
import io.distfs.server.raft.RaftMember;
import io.distfs.server.raft.RaftSettings;
import io.distfs.server.rebuild.DamageWatch;
import io.distfs.server.security.KnownKeys;
import io.distfs.server.security.Neighbours;
import io.distfs.server.security.Whereabouts;
import io.distfs.server.session.ReadOnlyThrottle;
import io.distfs.server.store.DurableMetaStore;
import io.distfs.server.task.TaskRunner;
import io.distfs.server.upgrade.CatchUp;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.http.Route;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.libc.DescriptorSocket;
import io.distfs.shared.metrics.Metrics;
import io.distfs.shared.route.Routes;
import io.distfs.shared.runtime.Ordered;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.transport.AdminSocket;
import io.distfs.shared.transport.Identity;
import io.distfs.shared.transport.Listener;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.PeerRpc;
import io.distfs.shared.transport.Reception;
import io.distfs.shared.transport.RequestHandler;
import io.distfs.shared.transport.RpcMetrics;
import java.nio.file.FileStore;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Wires one server by hand: its storage, consensus, {@link ServerServices} and listeners, in that
 * order. Used once, by one thread.
 */
public final class ServerWiring {
  private static final Logger LOG = LoggerFactory.getLogger(ServerWiring.class);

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
      CatchUp catchUp,
      StoreFences fences) {}

  /** What a server has opened from its own disks, before it contacts another server. */
  private record Storage(
      DataFolder folder,
      DurableMetaStore store,
      MetadataState state,
      CatchUp catchUp,
      KnownKeys keys,
      Whereabouts peers,
      RollbackGuard guard,
      long appliedAtStart,
      TaskRunner tasks,
      DiskArray blocks) {}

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

    Storage storage = openStorage(folder);
    MetadataState state = storage.state();
    CatchUp catchUp = storage.catchUp();

    // Pools, network, consensus.
    ServerPools pools = ServerPools.start(closing, server.metrics());
    network.follow(storage.keys(), storage.peers(), state::level);
    PeerRpc rpc = closing.add("rpc client", network.client(identity));
    RpcMetrics rpcMetrics = new RpcMetrics(server.metrics());
    rpc.measureWith(rpcMetrics);
    OldCopies oldCopies = new OldCopies(folder, state, onFailure);

    Standing standing = new Standing(folder, storage.peers()::others, oldCopies, rpc, onFailure);
    if (listening == null) {
      standing.requireOwnPlace(ownAddresses(folder));
      // Before it can lead, or announce an address that it cannot have.
      platform.requireFree(settings.listenOn(), settings.listen());
    }
    rpc.keepTo(catchUp.and(oldCopies)); // not earlier: all peers are refused until the log is read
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
    storage.tasks().leadBy(() -> raft.isLeader() ? raft.term() : TaskRunner.NOT_LEADING);
    oldCopies.logRead(raft.logEndAtStart());
    storage
        .guard()
        .begin(
            Math.max(storage.appliedAtStart(), raft.logEndAtStart()),
            DiskServices.progress(state, raft));

    // Services.
    ServerCore core = newCore(storage, pools, rpc, raft);
    ServerServices services =
        new ServerServices(
            core,
            new ServerServices.Parts(
                storage.store(),
                storage.blocks(),
                storage.keys(),
                catchUp,
                standing,
                network,
                rpcMetrics,
                onFailure));
    Routes routes = services.start(closing);

    // From here on requests come in.
    Map<MessageKind, RequestHandler> adminHandlers = routes.socketHandlers();
    adminHandlers.replaceAll(catchUp::gate);
    serveAdmin(folder.layout(), identity, adminHandlers);
    // Last: the simulation takes this call to mean that the member can be reached.
    routes.handleRaw(MessageKind.RAFT, raft.requests());
    ReadOnlyThrottle throttle = new ReadOnlyThrottle(Scheduler.current()::nanos);
    Map<MessageKind, RequestHandler> handlers =
        routes.networkHandlers(rpcMetrics::measured, catchUp::gate, throttle::limit);
    String admin = services.adminSocket();
    Reception reception =
        new Reception(
            identity,
            standing.introducer(state, catchUp, admin),
            handlers,
            services.denials()::count);
    closing
        .add("transport", receive(reception, listening))
        .measureWith(rpcMetrics); // to be closed first
    return new Wired(
        self,
        raft,
        storage.blocks(),
        core.board(),
        services.reporter(),
        state,
        catchUp,
        services.fences());
  }

  /** Opens the state and, unless that was rolled back, begins to open the blocks. */
  private Storage openStorage(DataFolder folder) {
    ServerInfo self = folder.self();
    DurableMetaStore store =
        closing.add("state store", platform.openStore(folder.layout().meta(), settings.store()));
    MetadataState state =
        MetadataState.open(store, folder.map(), folder.level(), server.levelHighest());
    KnownKeys keys = new KnownKeys(state, Neighbours.load(folder.layout().neighbours()));

    Whereabouts peers =
        new Whereabouts(
            new Whereabouts.Own(self.id(), settings.here(), settings.address()),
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
    CatchUp catchUp = new CatchUp(state::level);
    TaskRunner tasks =
        new TaskRunner(
            catchUp::isDone,
            failure -> MetadataDamage.in(failure) != null,
            Scheduler.current()::nanos);
    tasks.export(server.metrics());
    DiskArray blocks = openBlocks(folder, guard, tasks);
    return new Storage(
        folder, store, state, catchUp, keys, peers, guard, appliedAtStart, tasks, blocks);
  }

  private ServerCore newCore(Storage storage, ServerPools pools, PeerRpc rpc, RaftMember raft) {
    ReportBoard board = new ReportBoard(Scheduler.current()::nanos);
    FileStore filesystem = platform.filesystem(settings.data());
    DiskWatch disk =
        new DiskWatch(
            filesystem,
            BlockSpace.reserveBytes(filesystem),
            new ServerRoom(storage.state(), storage.store(), raft));
    MaintenanceService maintenance = new MaintenanceService(raft, pools.maintenance());
    return new ServerCore(
        settings,
        parts,
        storage.folder(),
        disk,
        server.damage(),
        storage.state(),
        raft,
        storage.peers(),
        rpc,
        board,
        pools,
        maintenance,
        storage.tasks(),
        server.metrics(),
        server.routes());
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
          DescriptorSocket.PATH_BYTES_MAX);
    }
  }

  /** The tables of many block files take minutes after a crash: the others do not wait for that. */
  private DiskArray openBlocks(DataFolder folder, RollbackGuard guard, TaskRunner tasks) {
    DiskArray blocks = DiskServices.open(server, folder, guard, tasks);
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
