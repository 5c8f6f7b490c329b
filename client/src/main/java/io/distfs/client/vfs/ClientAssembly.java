package io.distfs.client.vfs;

import io.distfs.client.access.AccessTimes;
import io.distfs.client.behind.Foreseen;
import io.distfs.client.behind.WriteBehind;
import io.distfs.client.block.BlockClient;
import io.distfs.client.block.ClusterMaps;
import io.distfs.client.block.Placement;
import io.distfs.client.cache.BlockCache;
import io.distfs.client.cache.Validity;
import io.distfs.client.call.Background;
import io.distfs.client.call.ServerCalls;
import io.distfs.client.clock.ClientClock;
import io.distfs.client.clock.LeaderClock;
import io.distfs.client.file.CachedBlocks;
import io.distfs.client.file.FileParts;
import io.distfs.client.file.FileServices;
import io.distfs.client.file.FileSync;
import io.distfs.client.journal.StateJournal;
import io.distfs.client.lease.HeldLeases;
import io.distfs.client.lease.LeaseKeeper;
import io.distfs.client.lease.LeasedCalls;
import io.distfs.client.lease.WriteLeases;
import io.distfs.client.lock.Delegations;
import io.distfs.client.lock.Locks;
import io.distfs.client.lock.SqliteLocks;
import io.distfs.client.meta.MetaSession;
import io.distfs.client.meta.MetadataClient;
import io.distfs.client.namespace.DirtyOutcomes;
import io.distfs.client.namespace.InvalidationQueue;
import io.distfs.client.namespace.MetadataCache;
import io.distfs.client.namespace.NamespaceParts;
import io.distfs.client.namespace.Prefetcher;
import io.distfs.client.namespace.Resolver;
import io.distfs.client.replay.Replay;
import io.distfs.client.rescue.Rescue;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.InlineSegment;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Wires the parts of a client, top to bottom. Stateless. */
final class ClientAssembly {
  private ClientAssembly() {}

  /** What a client works with and does not make itself. */
  record Outside(ServerCalls calls, Placement placement, ClientClock clock, List<HostPort> seeds) {}

  /**
   * A client that has not spoken to a server yet.
   *
   * @param start schedules its background work
   * @param disconnect frees its threads, buffers and connections
   */
  record Assembled(
      DistfsVfs vfs,
      FileServices files,
      Locks locks,
      LeaseKeeper leases,
      FrontEnd frontEnd,
      Executor background,
      Runnable start,
      Runnable disconnect) {
    /** Opens a new session; after a failure the client is closed. */
    DistfsVfs connect(Consumer<MetadataClient> connect) {
      try {
        connect.accept(vfs.metadata());
      } catch (FsException e) {
        vfs.metadata().close(Duration.ZERO);
        disconnect.run();
        throw e;
      }
      start.run();
      return vfs;
    }
  }

  static Assembled assemble(ClientSettings settings, Outside outside, StateJournal journal) {
    ServerCalls calls = outside.calls();
    LeaderClock clock = new LeaderClock(outside.clock());
    Duration deadline = settings.operationDeadline();
    Background background = new Background();
    Late late = new Late(journal);
    HeldLeases leases =
        new HeldLeases(clock, Validity.ofNanos(clock, settings.cacheTimeout().toNanos()));
    WriteLeases writes = new WriteLeases(leases, clock);
    LeasedCalls leased = new LeasedCalls(calls, leases, writes, clock);
    MetadataClient metadata =
        new MetadataClient(
            calls,
            leased,
            clock,
            new MetadataClient.Settings(
                outside.seeds(), deadline, settings.name(), settings.soft()),
            late);
    var wanted = new WriteBehind.Settings(settings.writeBehind(), settings.writeBehindUntilClose());
    WriteBehind behind = new WriteBehind(metadata, writes, clock, wanted, late);
    leased.pushUpToBy(file -> metadata.uplink().demand().until(behind.push(file)));
    BlockClient blocks =
        new BlockClient(
            calls,
            outside.placement(),
            maps(metadata),
            clock,
            new BlockClient.Settings(deadline, settings.localReads(), background));
    blocks.batchWhile(behind::isOn);
    CachedBlocks cached =
        new CachedBlocks(blocks, new BlockCache(settings.blockCacheBytes()), background);
    MetadataCache cache = new MetadataCache(clock, leases);
    Prefetcher prefetcher = new Prefetcher(metadata, cache, clock, leases, background);
    FileServices files =
        FileServices.assemble(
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
            new Rescue(
                settings.rescueDirectories(),
                settings.name(),
                background,
                behind.ledger(),
                metadata::queryPatiently),
            prefetcher);
    prefetcher.skip(files.io()::isMapped);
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
    late.frontEnd.openFiles = files.opens()::inUse;
    late.frontEnd.isOpen = files.opens()::isInUse;
    OpenFolders folders = new OpenFolders(behind.ledger());
    Replay replay = new Replay(metadata, files, outcomes);
    late.wired =
        new Wired(
            cache,
            files,
            folders,
            locks,
            new SqliteLocks(locks, files, metadata),
            invalidations,
            outcomes,
            replay);
    LeaseKeeper keeper =
        new LeaseKeeper(
            new LeaseKeeper.Parts(
                metadata,
                calls,
                leases,
                writes,
                new ChangedAhead(behind, files.sync()),
                clock,
                background,
                late.frontEnd));
    keeper.onDelegationRecall(delegations::recalled);
    late.frontEnd.takeLeases = keeper::begin;
    Runnable disconnect =
        () -> {
          background.close();
          cached.close();
          blocks.close();
          calls.close();
        };
    Runnable onClosed =
        () -> {
          files.events().sessionLost();
          boolean _ = metadata.replays().opensWithin(deadline); // it ends with a rescue now
          outcomes.report();
          files.rescue().awaitSaved();
          disconnect.run();
        };
    Runnable start =
        () -> {
          metadata.onTick(_ -> blocks.tick());
          metadata.onTick(_ -> files.events().tick());
          metadata.onTick(_ -> files.events().redeliver(invalidations::add));
          metadata.onTick(_ -> behind.tick());
          metadata.onTick(
              _ -> {
                if (metadata.sessionIfAlive()
                    != null) { // a lost one is reported once all its parts are known
                  outcomes.report();
                }
              });
          metadata.onTick(_ -> access.tick(metadata.clusterSessions()));
          metadata.onTick(_ -> delegations.tick(locks::isLocked));
          metadata.onTick(_ -> keeper.tick());
        };
    DistfsVfs vfs =
        new DistfsVfs(
            metadata,
            files,
            locks,
            new DistfsVfs.Caches(
                namespace,
                access,
                folders,
                leases,
                settings.asksAtOpen(),
                change -> background.execute(() -> invalidations.add(change))),
            new DistfsVfs.ClosingParts(clock, deadline, onClosed),
            late.frontEnd);
    return new Assembled(vfs, files, locks, keeper, late.frontEnd, background, start, disconnect);
  }

  /** The parts that the session and the write-behind queue call back. */
  private record Wired(
      MetadataCache cache,
      FileServices files,
      OpenFolders folders,
      Locks locks,
      SqliteLocks sqlite,
      InvalidationQueue invalidations,
      DirtyOutcomes outcomes,
      Replay replay) {}

  /** Routes callbacks to parts that are built after their callers, but before connecting. */
  private static final class Late implements MetadataClient.Owner, WriteBehind.Owner {
    private final StateJournal journal;
    private final FrontEnd frontEnd = new FrontEnd();
    private volatile @Nullable Wired wired;

    Late(StateJournal journal) {
      this.journal = journal;
    }

    @Override
    public StateJournal journal() {
      return journal;
    }

    private Wired wired() {
      return Objects.requireNonNull(wired, "callback before the client was assembled");
    }

    @Override
    public void sessionLost(MetaSession session) {
      wired().files.events().sessionLost();
      wired().locks.sessionLost(session);
      wired().sqlite.failOpenLogs(wired().cache::entriesByInode);
      wired().outcomes.report();
    }

    @Override
    public void replay() {
      wired().replay.run();
    }

    @Override
    public boolean hasReplayedAll() {
      return wired().replay.hasSentAll();
    }

    @Override
    public void leftToReplay(Foreseen change) {
      wired().outcomes.leftToReplay(change);
    }

    /** Asked about what has lost its last name: from now on no open relies on what was believed. */
    @Override
    public boolean holds(InodeId inode) {
      wired().cache.invalidate(inode);
      return wired().folders.holds(inode) || wired().files.opens().holds(inode);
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
      wired().files.sync().awaitOverdue();
    }

    @Override
    public void ended(Foreseen change, Outcome outcome) {
      wired().outcomes.ended(change, outcome);
    }
  }

  /** What lies in write buffers, and behind it what is on its way without being waited for. */
  private record ChangedAhead(WriteBehind behind, FileSync sync) implements LeaseKeeper.Ahead {
    @Override
    public boolean coversAll() {
      return behind.coversAll();
    }

    @Override
    public boolean isBuffered(InodeId inode) {
      return sync.isBuffered(inode);
    }

    @Override
    public void emptyBuffers(List<InodeId> inodes) {
      sync.emptyBuffers(inodes);
    }

    @Override
    public void commit(List<InodeId> inodes) {
      behind.commit(inodes);
    }

    @Override
    public void commitAll() {
      sync.emptyBuffers();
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
