package io.distfs.server.metadata;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.rules.apply.DataEvent;
import io.distfs.rules.apply.Genesis;
import io.distfs.rules.apply.Namespace;
import io.distfs.rules.apply.QuotaRecalls;
import io.distfs.rules.query.StateFacts;
import io.distfs.rules.query.StoredSnapshots;
import io.distfs.rules.row.AuditRow;
import io.distfs.rules.row.DelegationRow;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.LogEnds;
import io.distfs.rules.row.Members;
import io.distfs.rules.row.MetaStore;
import io.distfs.rules.row.ServerStates;
import io.distfs.rules.row.SessionTerm;
import io.distfs.rules.row.Written;
import io.distfs.server.raft.ReplicatedState;
import io.distfs.server.store.DurableMetaStore;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.Command;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.wire.CommandCodec;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The replicated state: applies log entries through the {@link Namespace} to the store. Entries and
 * snapshots come from the Raft engine's one thread; the getters are thread-safe.
 *
 * <p>Each entry is one atomic write that also holds its index. The store's own log is off: after a
 * crash the state is some earlier one, whole, and the Raft log is replayed from its index.
 */
public final class MetadataState implements ReplicatedState {
  /** Less takes milliseconds, and flushing it ahead would only add small files. */
  private static final long APPLY_THREAD_FLUSH_BYTES_MAX = 4L << 20;

  private static final Logger LOG = LoggerFactory.getLogger(MetadataState.class);

  private final DurableMetaStore store;
  private final int levelHighest;
  private final StateChecks checks;
  private final ReentrantLock leading = Scheduler.current().newLock();

  @GuardedBy("leading")
  private final List<Leadership> leaderships = new ArrayList<>();

  /** In which this server leads; null if it does not. */
  @GuardedBy("leading")
  private @Nullable Long leadingTerm;

  private final CopyOnWriteArrayList<AppliedCommands> applied = new CopyOnWriteArrayList<>();
  private volatile Function<ServerId, @Nullable HostPort> locator = server -> null;
  private volatile Position position;

  /**
   * A namespace over one content of the store, how far the log is in it, and the first orphan
   * nobody holds then, or 0.
   */
  private record Position(Namespace namespace, long index, long freeOrphan) {
    static Position of(Namespace namespace) {
      return at(namespace, namespace.appliedIndex());
    }

    static Position at(Namespace namespace, long index) {
      return new Position(namespace, index, namespace.firstFreeOrphan());
    }
  }

  /**
   * What there is to free at one point of the log.
   *
   * @param orphan number of the first orphan nobody holds, or 0 if there is none
   */
  record ToFree(long index, long orphan) {}

  private MetadataState(DurableMetaStore store, int levelHighest) {
    this.store = store;
    this.checks = new StateChecks(store, StateCheck.Pace.USUAL);
    this.levelHighest = levelHighest;
    this.position = Position.of(new Namespace(store));
  }

  /**
   * The state in a store; an empty store gets the first state of the cluster.
   *
   * @param level that the cluster's log begins with
   * @throws FsException EINVAL if the state is another cluster's, EPROTO if it is at a level that
   *     this program does not know
   */
  public static MetadataState open(DurableMetaStore store, ClusterMap born, int level) {
    return open(store, born, level, Level.HIGHEST);
  }

  /** As {@link #open(DurableMetaStore, ClusterMap, int)} for a program that knows fewer levels. */
  public static MetadataState open(
      DurableMetaStore store, ClusterMap born, int level, int levelHighest) {
    if (!Genesis.isFormatted(store)) {
      Genesis.format(store, born, level);
    }
    requireKnown(store, levelHighest);
    MetadataState state = new MetadataState(store, levelHighest);
    state.requireCluster(born);
    return state;
  }

  /** When an entry of the log was made, by its leader's clock. */
  public static Timestamp time(ByteBuffer entry) {
    return BatchCodec.decode(entry).time();
  }

  private static void requireKnown(DurableMetaStore store, int levelHighest) {
    requireKnown(Level.of(store), levelHighest);
  }

  /**
   * Refuses a cluster whose rules this program does not know.
   *
   * @throws FsException EPROTO
   */
  public static void requireKnown(long level, int levelHighest) {
    if (level > levelHighest) {
      throw new FsException(
          Errno.EPROTO,
          ("the cluster is at level %d, but this version supports feature levels up to"
                  + " %d: install the version that the other servers run")
              .formatted(level, levelHighest));
    }
  }

  private void requireCluster(ClusterMap born) {
    if (!clusterMap().cluster().equals(born.cluster())) {
      throw new FsException(
          Errno.EINVAL,
          "the state is of cluster " + clusterMap().cluster() + ", this is " + born.cluster());
    }
  }

  /** From now on it hears of that; at once if this server leads already. */
  public void onLeadership(Leadership leadership) {
    leading.lock();
    try {
      leaderships.add(leadership);
      Long term = leadingTerm;
      if (term != null) {
        leadership.began(term);
      }
    } finally {
      leading.unlock();
    }
  }

  /** From now on it hears of each entry. */
  public void onApplied(AppliedCommands listener) {
    applied.add(listener);
  }

  /** Calls the listener after each entry, and when this server begins or ceases to lead. */
  public void onActivity(Runnable listener) {
    onApplied((_, _) -> listener.run());
    onLeadership(
        new Leadership() {
          @Override
          public void began(long term) {
            listener.run();
          }

          @Override
          public void ended() {
            listener.run();
          }
        });
  }

  /** Tells the listener of each entry's {@link Namespace#churn}; it must not block. */
  public void onChurn(BiConsumer<InodeId, Long> listener) {
    onApplied((_, _) -> position.namespace().churn().forEach(listener));
  }

  /** Tells the listener of each entry's {@link Namespace#events}; it must not block. */
  public void onDataEvent(Consumer<DataEvent> listener) {
    onApplied((_, _) -> position.namespace().events().forEach(listener));
  }

  /** Tells the listener of each entry's {@link Namespace#audited}; it must not block. */
  void onAudited(Consumer<AuditRow> listener) {
    onApplied((_, _) -> position.namespace().audited().forEach(listener));
  }

  /** Makes the state as applied durable without the log. */
  public void flush() {
    store.flush();
  }

  /** What was summed up at marked entries. */
  StateChecks checks() {
    return checks;
  }

  /** The highest level that this program knows. */
  public int levelHighest() {
    return levelHighest;
  }

  /** By which rules the next entry is applied. */
  public int level() {
    return position.namespace().level();
  }

  /** The cluster map in the state. */
  public ClusterMap clusterMap() {
    return position.namespace().clusterMap();
  }

  /** Servers beside those in the map. */
  public Members members() {
    return new StateFacts(store).members();
  }

  /** Which servers are out, draining or leaving. */
  public ServerStates serverStates() {
    return position.namespace().serverStates();
  }

  /** How long silent sessions are kept, or null if the servers have not agreed on it yet. */
  public @Nullable SessionTerm sessionTerm() {
    return new StateFacts(store).sessionTerm();
  }

  /** How far the logs of servers went at the least. */
  public LogEnds logEnds() {
    return new StateFacts(store).logEnds();
  }

  /** The clusters that this state was of before it was recovered. */
  public List<ClusterId> formerClusters() {
    return new StateFacts(store).formerClusters();
  }

  /** From now on that one says where the servers are. */
  public void locateBy(Function<ServerId, @Nullable HostPort> whereabouts) {
    locator = whereabouts;
  }

  @Override
  public @Nullable HostPort address(ServerId server) {
    return locator.apply(server);
  }

  /** What a name leads to, as applied here; null if there is no such name. */
  public @Nullable InodeId named(InodeId directory, FileName name) {
    return new StateFacts(store).named(directory, name);
  }

  /** See {@link StoredSnapshots#snapshotted}. */
  public Set<InodeId> snapshotted(List<InodeId> inodes) {
    return new StoredSnapshots(store).snapshotted(inodes);
  }

  /** See {@link StoredSnapshots#parentIfRemovable}; as applied here. */
  public @Nullable InodeId parentIfRemovable(InodeId directory) {
    return new StoredSnapshots(store).parentIfRemovable(directory);
  }

  /** What a command of a session touched, see {@link StateFacts#written()}. */
  public @Nullable Written written(SessionId session, long sequence) {
    return new StateFacts(store).written(session, sequence);
  }

  /** The inode's lock delegation as applied here, or null. */
  public @Nullable DelegationRow delegation(InodeId inode) {
    return DelegationRow.of(store, inode);
  }

  /** The rows of all write leases, as applied here. */
  public List<Written> written() {
    return new StateFacts(store).written();
  }

  /** See {@link StateFacts#takesLeases}; as applied here. */
  public boolean takesLeases(SessionId session) {
    return new StateFacts(store).takesLeases(session);
  }

  /** Of the entry just applied; only for listeners of {@link #onApplied}. */
  public QuotaRecalls quotaRecalls() {
    return position.namespace().quotaRecalls();
  }

  /** A consistent view of the state as applied here. */
  public MetaStore.Snapshot snapshot() {
    return store.snapshot();
  }

  /** Whether a removed file waits to be freed. */
  public boolean hasFreeOrphan() {
    return position.freeOrphan() > 0;
  }

  /** What there is to free now. */
  ToFree toFree() {
    Position now = position;
    return new ToFree(now.index(), now.freeOrphan());
  }

  @Override
  public long appliedIndex() {
    return position.index();
  }

  @Override
  public Object apply(long index, ByteBuffer entry) {
    Batch batch = BatchCodec.decode(entry);
    List<Command> commands = new ArrayList<>(batch.commands().size());
    for (ByteBuffer command : batch.commands()) {
      commands.add(CommandCodec.decode(command));
    }
    Namespace namespace = position.namespace();
    boolean isFirst = position.index() == 0;
    Outcomes outcomes =
        new Outcomes(namespace.apply(index, batch.time(), commands), namespace.repetitions());
    if (isFirst) {
      store.flush(); // from now on the disk tells that there was a log, should that be missing
    }
    position = Position.at(namespace, index);
    if (commands.isEmpty()) {
      checks.begin(index);
      return new Marked(index);
    }
    applied.forEach(listener -> listener.applied(commands, outcomes.list()));
    return outcomes;
  }

  @Override
  public void prepareSnapshot() {
    if (store.unwrittenBytes() > APPLY_THREAD_FLUSH_BYTES_MAX) {
      store.flush();
    }
  }

  @Override
  public void saveSnapshot(Path folder) throws IOException {
    store.checkpoint(folder);
  }

  @Override
  public void loadSnapshot(Path folder) throws IOException {
    ClusterMap before = clusterMap();
    store.load(folder);
    requireKnown(store, levelHighest);
    position = Position.of(new Namespace(store));
    requireCluster(before);
    applied.forEach(AppliedCommands::stateReplaced);
    LOG.info("loaded a snapshot of the state at log index {}", position.index());
  }

  @Override
  public void verifySnapshot(Path folder, BooleanSupplier isCancelled) {
    store.verifyCheckpoint(folder, isCancelled);
  }

  @Override
  public void leadershipBegan(long term) {
    leading.lock();
    try {
      leadingTerm = term;
      leaderships.forEach(leadership -> leadership.began(term));
    } finally {
      leading.unlock();
    }
  }

  @Override
  public void leadershipEnded() {
    leading.lock();
    try {
      leadingTerm = null;
      leaderships.forEach(Leadership::ended);
    } finally {
      leading.unlock();
    }
  }
}
