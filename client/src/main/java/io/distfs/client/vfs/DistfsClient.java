package io.distfs.client.vfs;

import io.distfs.client.access.AccessTimes;
import io.distfs.client.behind.Foreseen;
import io.distfs.client.behind.WriteBehind;
import io.distfs.client.block.BlockClient;
import io.distfs.client.block.ClusterMaps;
import io.distfs.client.block.Placement;
import io.distfs.client.block.RingPlacement;
import io.distfs.client.cache.BlockCache;
import io.distfs.client.cache.Validity;
import io.distfs.client.call.Background;
import io.distfs.client.call.LeaseCalls;
import io.distfs.client.call.RpcServerCalls;
import io.distfs.client.call.ServerCalls;
import io.distfs.client.clock.ClientClock;
import io.distfs.client.clock.LeaderClock;
import io.distfs.client.file.CachedBlocks;
import io.distfs.client.file.FileParts;
import io.distfs.client.file.Files;
import io.distfs.client.lease.HeldLeases;
import io.distfs.client.lease.LeaseKeeper;
import io.distfs.client.lease.LeasedCalls;
import io.distfs.client.lease.WriteLeases;
import io.distfs.client.lock.Delegations;
import io.distfs.client.lock.Locks;
import io.distfs.client.loss.MountLosses;
import io.distfs.client.machine.Machine;
import io.distfs.client.meta.MetaSession;
import io.distfs.client.meta.MetadataClient;
import io.distfs.client.namespace.DirtyOutcomes;
import io.distfs.client.namespace.InvalidationQueue;
import io.distfs.client.namespace.MetadataCache;
import io.distfs.client.namespace.NamespaceParts;
import io.distfs.client.namespace.Prefetcher;
import io.distfs.client.namespace.Resolver;
import io.distfs.client.rescue.Rescue;
import io.distfs.client.trace.ClientProbe;
import io.distfs.shared.Supported;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.InlineSegment;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.LeasedKeepAlive;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.transport.Identity;
import io.distfs.shared.transport.NettyRpcClient;
import io.distfs.shared.transport.PeerRpc;
import io.distfs.shared.transport.ServerTrust;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Puts a client together, top to bottom. */
@Supported
public final class DistfsClient {
  private DistfsClient() {}

  /**
   * Connects to a cluster and opens a session.
   *
   * @throws FsException ETIMEDOUT, naming the servers, if none answers within 5 seconds, or none
   *     leads by the deadline of an operation
   */
  public static Vfs connect(ClientSettings settings) {
    return connect(
        settings,
        new Outside(
            calls(settings, transport(settings)),
            new RingPlacement(),
            ClientClock.system(),
            seeds(settings)),
        MetadataClient::connect);
  }

  /**
   * As {@link #connect(ClientSettings)}, for servers that may have to start first.
   *
   * @param silenceMax how long to wait while none answers
   * @param onWait told why, once, where this takes more than a moment
   */
  public static Vfs connect(ClientSettings settings, Duration silenceMax, Consumer<String> onWait) {
    return connectMonitored(settings, silenceMax, onWait).vfs();
  }

  /** A client and the way to monitor it; not part of the supported API. */
  public record Monitored(Vfs vfs, ClientProbe probe) {}

  /** As {@link #connect(ClientSettings, Duration, Consumer)}, for the mount daemon. */
  public static Monitored connectMonitored(
      ClientSettings settings, Duration silenceMax, Consumer<String> onWait) {
    List<HostPort> seeds = seeds(settings);
    try {
      return connectMonitored(settings, seeds, silenceMax, onWait);
    } catch (FsException e) {
      if (e.errno() != Errno.EIO || settings.servers().containsAll(seeds)) {
        throw e;
      }
      // A learned address responded first, for a cluster that has been recovered since.
      return connectMonitored(settings, settings.servers(), silenceMax, _ -> {});
    }
  }

  private static Monitored connectMonitored(
      ClientSettings settings, List<HostPort> seeds, Duration silenceMax, Consumer<String> onWait) {
    return connectOver(
        transport(settings), settings, seeds, metadata -> metadata.connect(silenceMax, onWait));
  }

  /** Internal: as {@link #connect(ClientSettings)} over a given transport, which it takes over. */
  public static Monitored connectOver(PeerRpc rpc, ClientSettings settings) {
    return connectOver(rpc, settings, seeds(settings), MetadataClient::connect);
  }

  private static Monitored connectOver(
      PeerRpc rpc,
      ClientSettings settings,
      List<HostPort> seeds,
      Consumer<MetadataClient> connect) {
    DistfsVfs vfs =
        connect(
            settings,
            new Outside(calls(settings, rpc), new RingPlacement(), ClientClock.system(), seeds),
            connect);
    return new Monitored(vfs, vfs.probe(rpc));
  }

  private static List<HostPort> seeds(ClientSettings settings) {
    Machine machine = settings.machine();
    return machine == null ? settings.servers() : machine.withLearned(settings.servers());
  }

  private static NettyRpcClient transport(ClientSettings settings) {
    Machine machine = settings.machine();
    ServerTrust trust = ServerTrust.user(settings.serverUser());
    if (machine == null) {
      return new NettyRpcClient(Identity.client(), trust);
    }
    NettyRpcClient rpc = new NettyRpcClient(Identity.client(), trust, machine::tls);
    machine.meetGivenFirst(rpc);
    return rpc;
  }

  private static ServerCalls calls(ClientSettings settings, PeerRpc rpc) {
    Machine machine = settings.machine();
    return machine == null ? new RpcServerCalls(rpc) : new RpcServerCalls(rpc, machine::heard);
  }

  /** As {@link #connect(ClientSettings)} over given calls, which it takes over. */
  static Vfs connect(
      ClientSettings settings, ServerCalls calls, Placement placement, ClientClock clock) {
    return connect(
        settings, new Outside(calls, placement, clock, seeds(settings)), MetadataClient::connect);
  }

  /** What a client works with and does not make itself. */
  private record Outside(
      ServerCalls calls, Placement placement, ClientClock clock, List<HostPort> seeds) {}

  private static DistfsVfs connect(
      ClientSettings settings, Outside outside, Consumer<MetadataClient> connect) {
    ServerCalls calls = outside.calls();
    LeaderClock clock = new LeaderClock(outside.clock());
    Duration deadline = settings.operationDeadline();
    Background background = new Background();
    Late late = new Late();
    HeldLeases leases =
        new HeldLeases(clock, Validity.ofNanos(clock, settings.cacheTimeout().toNanos()));
    WriteLeases writes = new WriteLeases(leases, clock);
    LeaseCalls leased = calls instanceof LeaseCalls known ? known : null;
    LeasedCalls asked =
        leased == null ? null : new LeasedCalls(calls, leased, leases, writes, clock);
    MetadataClient metadata =
        new MetadataClient(
            calls,
            asked == null ? calls : asked,
            clock,
            new MetadataClient.Settings(outside.seeds(), deadline, settings.name()),
            late);
    WriteBehind behind = new WriteBehind(metadata, writes, clock, settings.writeBehind(), late);
    if (asked != null) {
      asked.pushUpToBy(file -> metadata.uplink().demand().until(behind.push(file)));
    }
    BlockClient blocks =
        new BlockClient(
            calls, outside.placement(), maps(metadata), clock, deadline, settings.localReads());
    // The leader gives this hint exactly from feature level 15.
    blocks.batchWhile(
        () -> behind.isOn() && behind.leases().hasHint(LeasedKeepAlive.Hint.RESILIENCE));
    CachedBlocks cached =
        new CachedBlocks(
            blocks, new BlockCache(settings.blockCacheBytes()), background, metadata::patience);
    MetadataCache cache = new MetadataCache(clock, leases);
    Prefetcher prefetcher = new Prefetcher(metadata, cache, clock, leases, background);
    Files files =
        new Files(
            new FileParts(
                metadata,
                blocks,
                cached,
                clock,
                background,
                cache,
                leases.ofOpenFiles(),
                behind,
                new FileParts.Settings(
                    settings.writeBufferBytes(),
                    settings.readaheadBytesMax(),
                    InlineSegment.BYTES_MAX,
                    settings.writebackAge(),
                    deadline)),
            new Rescue(settings.rescueDirectories(), settings.name(), background),
            prefetcher);
    prefetcher.skip(files::isMapped);
    AccessTimes access =
        new AccessTimes(
            settings.accessTimes(),
            clock,
            new AccessTimes.Outside(
                background,
                command -> metadata.session().submitNumbered(command),
                cache::invalidate),
            new AccessTimes.Limits(settings.cacheTimeout(), deadline));
    Delegations delegations =
        new Delegations(metadata, clock, background, () -> leases.believedNanos() > 0);
    Locks locks = new Locks(metadata, files, background, delegations);
    NamespaceParts namespace =
        NamespaceParts.assemble(
            metadata,
            new Resolver(metadata, cache, clock, leases, prefetcher),
            files,
            behind,
            clock);
    cache.subscribe(late.frontEnd);
    InvalidationQueue invalidations = new InvalidationQueue(cache);
    DirtyOutcomes outcomes = new DirtyOutcomes(metadata, cache, files, invalidations, background);
    late.frontEnd.openFiles = files::inUse;
    late.wired = new Wired(cache, files, locks, invalidations, outcomes);
    Runnable onClosed =
        () -> {
          files.sessionLost();
          outcomes.report();
          files.rescue().awaitSaved();
          background.close();
          cached.close();
          blocks.close();
          calls.close();
        };
    try {
      connect.accept(metadata);
    } catch (FsException e) {
      metadata.close(Duration.ZERO);
      onClosed.run();
      throw e;
    }
    metadata.onTick(_ -> blocks.tick());
    metadata.onTick(_ -> files.tick());
    metadata.onTick(_ -> files.redeliver(invalidations::add));
    metadata.onTick(_ -> behind.tick());
    metadata.onTick(
        _ -> {
          if (metadata.sessionIfAlive()
              != null) { // a lost one is reported once all its parts are known
            outcomes.report();
          }
        });
    metadata.onTick(_ -> access.tick());
    metadata.onTick(_ -> delegations.tick(locks::isLocked));
    if (leased != null) {
      LeaseKeeper keeper =
          new LeaseKeeper(
              new LeaseKeeper.Parts(
                  metadata,
                  leased,
                  leases,
                  writes,
                  new ChangedAhead(behind, files),
                  clock,
                  background,
                  late.frontEnd));
      keeper.onDelegationRecall(delegations::recalled);
      late.frontEnd.takeLeases = keeper::begin;
      metadata.onTick(_ -> keeper.tick());
    }
    return new DistfsVfs(
        metadata,
        files,
        locks,
        new DistfsVfs.Caches(
            namespace,
            access,
            late.folders,
            leases,
            settings.asksAtOpen(),
            change -> background.execute(() -> invalidations.add(change))),
        new DistfsVfs.ClosingParts(clock, deadline, onClosed),
        late.frontEnd);
  }

  /** The parts that the session and the write-behind queue call back. */
  private record Wired(
      MetadataCache cache,
      Files files,
      Locks locks,
      InvalidationQueue invalidations,
      DirtyOutcomes outcomes) {}

  /** Routes callbacks to parts that are built after their callers, but before connecting. */
  private static final class Late implements MetadataClient.Owner, WriteBehind.Owner {
    private final MountLosses losses = new MountLosses();
    private final OpenFolders folders = new OpenFolders(losses);
    private final FrontEnd frontEnd = new FrontEnd();
    private volatile @Nullable Wired wired;

    private Wired wired() {
      return Objects.requireNonNull(wired, "callback before the client was assembled");
    }

    @Override
    public void sessionLost(MetaSession session) {
      wired().files.sessionLost();
      wired().locks.sessionLost(session);
      wired().outcomes.report();
    }

    /** Asked about what has lost its last name: from now on no open relies on what was believed. */
    @Override
    public boolean holds(InodeId inode) {
      wired().cache.invalidate(inode);
      return folders.holds(inode) || wired().files.held().holds(inode);
    }

    @Override
    public Set<InodeId> referredTo(Collection<InodeId> nameless, Set<InodeId> removedHere) {
      return frontEnd.references.among(nameless, removedHere);
    }

    @Override
    public void doubted(Mutation mutation) {
      wired().invalidations.add(mutation);
    }

    @Override
    public void awaitBuffers() {
      wired().files.awaitOverdue();
    }

    @Override
    public MountLosses losses() {
      return losses;
    }

    @Override
    public void ended(Foreseen change, Outcome outcome) {
      wired().outcomes.ended(change, outcome);
    }
  }

  /** What lies in write buffers, and behind it what is on its way without being waited for. */
  private record ChangedAhead(WriteBehind behind, Files files) implements LeaseKeeper.Ahead {
    @Override
    public boolean isBuffered(InodeId inode) {
      return files.isBuffered(inode);
    }

    @Override
    public void emptyBuffers(List<InodeId> inodes) {
      files.emptyBuffers(inodes);
    }

    @Override
    public void commit(List<InodeId> inodes) {
      behind.commit(inodes);
    }

    @Override
    public void commitAll() {
      files.emptyBuffers();
      behind.commit();
    }
  }

  private static ClusterMaps maps(MetadataClient metadata) {
    return new ClusterMaps() {
      @Override
      public ClusterMap get() {
        return metadata.map();
      }

      @Override
      public ClusterMap asked() {
        return metadata.askMap();
      }
    };
  }
}
