package io.distfs.server.raft;

import com.alipay.sofa.jraft.FSMCaller;
import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.error.LogEntryCorruptedException;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RaftException;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.util.Endpoint;
import io.distfs.server.damage.MetadataDamage;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.metrics.Timer;
import io.distfs.shared.transport.NotLeaderException;
import io.distfs.shared.transport.RequestHandler;
import io.distfs.shared.transport.RpcClient;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The consensus group by SOFAJRaft over our own transport. Thread-safe. Several may run in one
 * process.
 *
 * <p>{@link #requests} must take {@link io.distfs.shared.transport.MessageKind#RAFT} of the
 * server's transport. Proposals complete on the apply thread, where the next entry waits: what they
 * set off must be short.
 */
public final class JRaftEngine implements RaftMember {
  private static final Logger LOG = LoggerFactory.getLogger(JRaftEngine.class);
  private static final long HAND_OVER_LOOK_NANOS = 5_000_000;

  /** Several election timeouts, for the others to elect a leader without this server. */
  private static final Duration ABSTENTION = Duration.ofSeconds(8);

  /** A healthy follower under load is about this far behind. */
  private static final int LAG_ENTRIES_MAX = 1_000;

  private static final long SNAPSHOT_RETRY_MILLIS = 20;
  private static final int SNAPSHOT_ATTEMPTS_MAX = 500;

  private static final byte[] NO_CONTEXT = new byte[0];

  private final PeerNames names;
  private final ServerId self;
  private final LogDisk disk;
  private final ReplicatedState state;
  private final ClusterMap born;
  private final SnapshotTrigger trigger;
  private final StateAdapter adapter;
  private final RaftFolder folder;
  private final OwnSnapshots snapshots;
  private final LogStoreFactory stores;
  private final RaftRequests requests;
  private final NodeImpl node;
  private final AtomicBoolean closed = new AtomicBoolean();

  private final Timer commits = new Timer();
  private final ReplyGate replies = new ReplyGate();
  private final LogPins pins = new LogPins();
  private final VoteGuard votes;
  private volatile @Nullable LogRetention retention;
  private volatile boolean hasPeers;
  private volatile int groupSize;
  private volatile long abstainsUntilNanos = System.nanoTime();

  private volatile long logEndAtStart;

  /** Why the log cannot be read. */
  private volatile @Nullable FsException damage;

  private JRaftEngine(RaftSettings settings, ReplicatedState state, Consumer<Throwable> onFailure) {
    this.state = state;
    born = settings.map();
    names = new PeerNames(born.cluster());
    self = settings.self();
    disk = new LogDisk(born.servers().size(), System::nanoTime);
    folder = new RaftFolder(settings.folder());
    trigger = new SnapshotTrigger(settings, System::nanoTime, this::snapshotInBackground);
    adapter =
        new StateAdapter(
            state, trigger, cause -> onFailure.accept(explained(cause)), this::followGroup);
    snapshots = new OwnSnapshots(state, adapter.snapshotFiles());
    stores = new LogStoreFactory(disk, this::logIsDamaged, snapshots);
    votes =
        new VoteGuard(
            settings.electionTimeout(), () -> groupSize, this::appliedIndex, System::nanoTime);
    requests = new RaftRequests(self.toString(), adapter, snapshots, votes, this::asFromKnownVoter);
    node = new NodeImpl(names.group(), names.peer(self));
  }

  /**
   * Starts this server's member: replays what the state has not applied, then takes part. A group
   * of one leads at once, others elect within about twice the election time-out.
   *
   * @param transport carries the messages to the other servers; stays the caller's
   * @param onFailure told, on some thread, when the member has stopped for good (an entry that
   *     cannot be applied, a failed disk): the process should end
   * @throws FsException EIO if the folder cannot be used; ENOENT if the log or the vote is gone
   *     while the state is there
   */
  public static JRaftEngine start(
      RaftSettings settings,
      ReplicatedState state,
      RpcClient transport,
      Consumer<Throwable> onFailure) {
    JRaftEngine engine = new JRaftEngine(settings, state, onFailure);
    boolean started = false;
    try {
      new RaftFolder(settings.folder()).requireMemory(state.appliedIndex());
      engine.init(settings, transport);
      started = true;
    } catch (IOException e) {
      throw new FsException(Errno.EIO, "Raft directory " + settings.folder() + ": " + e, e);
    } finally {
      if (!started) {
        engine.close();
      }
    }
    return engine;
  }

  /**
   * Makes the folders of a member's memory, or takes over those of an earlier version.
   *
   * @throws FsException as {@link #start}
   */
  public static void prepare(Path folder, ReplicatedState state) {
    try {
      RaftFolder memory = new RaftFolder(folder);
      memory.requireMemory(state.appliedIndex());
      memory.create();
    } catch (IOException e) {
      throw new FsException(Errno.EIO, "Raft directory " + folder + ": " + e, e);
    }
  }

  private void init(RaftSettings settings, RpcClient transport) throws IOException {
    Configuration founders = names.voters(born.servers().stream().map(ServerInfo::id).toList());
    followGroup(founders);
    NodeManager.getInstance().addAddress(names.peer(self).getEndpoint());
    EngineOptions options =
        EngineOptions.of(
            settings,
            transport,
            this::address,
            disk,
            new EngineOptions.Hooks(replies, votes, pins));
    if (born.server(self) != null) {
      options.setInitialConf(founders.copy());
    } // else the engine waits: whoever leads the group sends it the log, with the group in it
    options.setFsm(adapter);
    options.setServiceFactory(stores);
    folder.verify();
    if (!isStarted(options)) {
      FsException known = damage == null ? logGap() : damage;
      throw known != null
          ? known
          : new FsException(
              Errno.EIO,
              "the Raft engine in " + settings.folder() + " does not start; see the log");
    }
    retention = new LogRetention(node, stores.log());
    logEndAtStart = node.getLastLogIndex();
    votes.startedWith(logEndAtStart);
    ReplicatorReads.guard(node, stores.log().againstPurges());
    Configuration group = node.getCurrentConf();
    if (group != null && !group.isEmpty()) {
      followGroup(group);
      if (group.getLearners().contains(names.peer(self))) {
        ElectionTimer.start(node);
      }
    }
    LOG.info("Raft member {} of {} in {}", self, group, settings.folder());
  }

  @Override
  public long logEndAtStart() {
    return logEndAtStart;
  }

  @Override
  public long durableIndex() {
    return disk.durableIndex();
  }

  /**
   * Unlike the state's, it counts the entries that only change the group. The node's own getter
   * takes its lock, under which it calls the {@link VoteGuard}.
   */
  private long appliedIndex() {
    return JRaftFields.get(node, "fsmCaller", FSMCaller.class).getLastAppliedIndex();
  }

  private void followGroup(Configuration group) {
    groupSize = group.size();
    hasPeers = group.size() + group.getLearners().size() > 1;
    disk.follow(group.size());
    GroupThreads.follow(names.group(), group.listPeers());
  }

  /** As the state says; one that has just begun knows only whom the cluster began with. */
  private HostPort address(Endpoint endpoint) {
    if (System.nanoTime() - abstainsUntilNanos < 0) {
      throw new FsException(
          Errno.EAGAIN, "this server has stepped down, and sends nothing for now");
    }
    ServerId server = names.server(endpoint);
    HostPort now = server == null ? null : state.address(server);
    ServerInfo first = server == null ? null : born.server(server);
    if (now != null) {
      return now;
    }
    if (first == null) {
      throw new FsException(Errno.EHOSTDOWN, "no known address at which " + endpoint + " listens");
    }
    return first.address();
  }

  private boolean isStarted(EngineOptions options) {
    try {
      return node.init(options);
    } catch (LogEntryCorruptedException e) {
      LOG.debug("the Raft engine stumbles over its log", e); // which has told what is wrong
      return false;
    }
  }

  /** The error of a log that does not continue the snapshot, or null. */
  private @Nullable FsException logGap() throws IOException {
    long first = stores.log().getFirstLogIndex();
    return first <= folder.snapshotIndex() + 1
        ? null
        : MetadataDamage.corrupt(
                "the Raft log in %s begins at entry %d, and no snapshot has those before it"
                    .formatted(folder.root(), first),
                null)
            .asError(Errno.EIO);
  }

  /**
   * JRaft refuses a pre-vote to a candidate that is not in this server's configuration, which may
   * be the older one: then neither ever learns of the other. A pre-vote promises nothing, so
   * without a leader it is decided as for a known voter, by the logs.
   */
  private RequestVoteRequest asFromKnownVoter(RequestVoteRequest preVote) {
    Configuration known = node.getCurrentConf();
    return known == null
            || known.isEmpty()
            || known.contains(PeerId.parsePeer(preVote.getServerId()))
            || node.getLeaderId() != null
        ? preVote
        : preVote.toBuilder().setServerId(known.getPeers().getFirst().toString()).build();
  }

  /** JRaft does not say why it cannot open a snapshot. */
  private Throwable explained(Throwable cause) {
    try {
      if (cause instanceof RaftException) {
        folder.verify();
      }
    } catch (FsException e) {
      return e;
    } catch (IOException e) {
      cause.addSuppressed(e);
    }
    return cause;
  }

  @Override
  public MemberSnapshots snapshots() {
    return snapshots;
  }

  @Override
  public @Nullable MetadataDamage verifyLog(BooleanSupplier isCancelled) {
    return stores.log().verify(committedIndex(), isCancelled);
  }

  private void logIsDamaged(FsException found) {
    damage = found;
    adapter.fail(found);
  }

  @Override
  public RequestHandler requests() {
    return requests;
  }

  @Override
  public CompletableFuture<Object> propose(ByteBuffer entry) {
    if (entry.remaining() > ENTRY_BYTES_MAX) {
      return CompletableFuture.failedFuture(
          new FsException(
              Errno.E2BIG,
              "log entry of " + entry.remaining() + " bytes, at most " + ENTRY_BYTES_MAX));
    }
    long term = leadingTerm();
    if (term == StateAdapter.NOT_LEADING) {
      return CompletableFuture.failedFuture(new NotLeaderException(leader()));
    }
    // A copy, because JRaft keeps the bytes in memory long after they are in the log.
    byte[] bytes = new byte[entry.remaining()];
    entry.duplicate().get(bytes);
    long began = System.nanoTime();
    Proposal proposal =
        new Proposal(
            this::leader,
            () -> {
              commits.recordSince(began);
              GroupThreads.landed(names.group());
            });
    // With the term: an entry made in one term of ours must not slip into a later one.
    if (!isTaken(() -> node.apply(new Task(ByteBuffer.wrap(bytes), proposal, term)))) {
      proposal.refused();
    }
    return proposal.future();
  }

  @Override
  public CompletableFuture<Void> readBarrier() {
    long term = leadingTerm();
    if (term == StateAdapter.NOT_LEADING) {
      return CompletableFuture.failedFuture(new NotLeaderException(leader()));
    }
    return pass(new ReadBarrier(() -> leadingTerm() == term));
  }

  @Override
  public CompletableFuture<Void> catchUp() {
    return disk.hangs()
        ? CompletableFuture.failedFuture(new NotLeaderException(null))
        : pass(new ReadBarrier(() -> true));
  }

  private CompletableFuture<Void> pass(ReadBarrier barrier) {
    return isTaken(() -> node.readIndex(NO_CONTEXT, barrier))
        ? barrier.future()
        : CompletableFuture.failedFuture(new NotLeaderException(null));
  }

  /** Makes a request of JRaft; false where that closes and takes none. */
  private boolean isTaken(Runnable request) {
    try {
      request.run();
      return true;
    } catch (RuntimeException e) {
      // Late in closing JRaft has dropped its queue, and trips over that instead of refusing.
      if (!(e instanceof IllegalStateException) && !closed.get()) {
        throw e;
      }
      LOG.debug("request while the engine closes", e);
      return false;
    }
  }

  @Override
  public boolean isLeader() {
    return leadingTerm() != StateAdapter.NOT_LEADING;
  }

  /** None while the disk hangs: the others elect another leader, and JRaft may be stuck. */
  private long leadingTerm() {
    return disk.hangs() ? StateAdapter.NOT_LEADING : adapter.leadingTerm();
  }

  /** {@inheritDoc} Null also while this server is elected but has not begun to lead. */
  @Override
  public @Nullable ServerId leader() {
    if (disk.hangs()) {
      return null; // JRaft may hold its lock until the disk answers
    }
    PeerId leader = node.getLeaderId();
    ServerId id = leader == null ? null : names.server(leader.getEndpoint());
    return self.equals(id) && !isLeader() ? null : id;
  }

  @Override
  public boolean isCaughtUp() {
    return isLeader()
        || requests.leaderCommitted() - node.getLastAppliedLogIndex() <= LAG_ENTRIES_MAX;
  }

  @Override
  public Timer commits() {
    return commits;
  }

  @Override
  public Timer logWrites() {
    return disk.writes();
  }

  @Override
  public long committedIndex() {
    return node.getLastCommittedIndex();
  }

  @Override
  public void stepDown() {
    abstainsUntilNanos = System.nanoTime() + ABSTENTION.toNanos();
  }

  @Override
  public long logEnd() {
    return node.getLastLogIndex();
  }

  @Override
  public long term() {
    return adapter.term();
  }

  /**
   * {@inheritDoc} Blocks while the state is flushed. The log is purged as far as {@link
   * LogRetention} allows, and at most up to the snapshot before this one.
   */
  @Override
  public CompletableFuture<Void> snapshot() {
    return CompletableFuture.runAsync(state::prepareSnapshot, Runnable::run)
        .thenCompose(_ -> snapshotThrough(adapter.deliveredIndex(), SNAPSHOT_ATTEMPTS_MAX));
  }

  /** What a follower would have to copy. */
  private long snapshotBytes() {
    long index = snapshots.index();
    if (!hasPeers || index == 0) {
      return 0;
    }
    try {
      return SnapshotListing.read(folder.snapshot(index)).bytes();
    } catch (FsException e) { // a damaged snapshot must not prevent its replacement
      LOG.info("keeping no extra log, since the size of the state is unknown: {}", e.detail());
      return 0;
    }
  }

  /** During the first batch after a snapshot, JRaft sees nothing new and reports success. */
  private CompletableFuture<Void> snapshotThrough(long index, int attempts) {
    return requestSnapshot()
        .thenCompose(
            _ -> {
              if (snapshots.index() >= index) {
                return CompletableFuture.completedFuture(null);
              }
              if (attempts == 1) {
                throw new FsException(
                    Errno.EBUSY, "no snapshot: entry " + index + " is still being applied");
              }
              return new CompletableFuture<Integer>()
                  .completeOnTimeout(attempts - 1, SNAPSHOT_RETRY_MILLIS, TimeUnit.MILLISECONDS)
                  .thenComposeAsync(left -> snapshotThrough(index, left));
            });
  }

  private CompletableFuture<Void> requestSnapshot() {
    LogRetention started = retention;
    if (started != null) {
      started.keep(snapshotBytes(), pins.lowest(), folder.root().toFile().getUsableSpace());
    }
    CompletableFuture<Void> taken = new CompletableFuture<>();
    node.snapshot(
        status -> {
          if (status.isOk()) {
            taken.complete(null);
          } else {
            Errno errno = status.getRaftError() == RaftError.EBUSY ? Errno.EBUSY : Errno.EIO;
            taken.completeExceptionally(
                new FsException(errno, "no snapshot: " + status.getErrorMsg()));
          }
        });
    return taken;
  }

  @Override
  public void snapshotInBackground() {
    Thread _ =
        Thread.ofPlatform()
            .daemon()
            .name("distfs-snapshot")
            .start(
                () -> {
                  var _ =
                      snapshot()
                          .exceptionally(
                              failure -> {
                                LOG.warn("log not purged: {}", Reasons.of(failure.getCause()));
                                return null;
                              });
                });
  }

  @Override
  public void transferLeadership(ServerId to) {
    Status asked = node.transferLeadershipTo(names.peer(to));
    if (!asked.isOk()) {
      throw new FsException(
          Errno.EAGAIN, "cannot hand leadership to server " + to + ": " + asked.getErrorMsg());
    }
  }

  @Override
  public Set<ServerId> voters() {
    try {
      return names.servers(node.listPeers());
    } catch (IllegalStateException e) {
      LOG.debug("asked for the group", e);
      throw new NotLeaderException(leader());
    }
  }

  @Override
  public RaftGroup group() {
    Configuration known = disk.hangs() ? null : node.getCurrentConf(); // as in leader()
    return known == null
        ? RaftGroup.UNKNOWN
        : new RaftGroup(names.servers(known.getPeers()), names.servers(known.getLearners()));
  }

  @Override
  public CompletableFuture<Void> reconfigure(RaftGroup target) {
    long term = leadingTerm();
    trigger.hold(true);
    CompletableFuture<Void> changed = CompletableFuture.completedFuture(null);
    for (RaftGroup stage : group().pathTo(target)) {
      changed = changed.thenCompose(_ -> commit(stage, term));
    }
    // After a failure it is tried again, and the copy goes on from where it is.
    return changed.thenRun(() -> trigger.hold(false));
  }

  private CompletableFuture<Void> commit(RaftGroup stage, long term) {
    CompletableFuture<Status> ended = new CompletableFuture<>();
    if (term == StateAdapter.NOT_LEADING || term != leadingTerm()) {
      trigger.hold(false);
      ended.complete(new Status(RaftError.EPERM, "this server does not lead"));
    } else {
      replies.closeDuring(() -> node.changePeers(names.configuration(stage), ended::complete));
    }
    return ended.thenAccept(
        status -> {
          if (!status.isOk()) {
            throw new FsException(
                Errno.EAGAIN, "the Raft configuration is unchanged: " + status.getErrorMsg());
          }
        });
  }

  @Override
  public void retainLog(boolean isNeeded) {
    trigger.hold(isNeeded);
  }

  @Override
  public void handOver(Duration max) {
    if (!isLeader() || groupSize == 1) {
      return;
    }
    Status asked = node.transferLeadershipTo(PeerId.ANY_PEER);
    if (!asked.isOk()) {
      LOG.info("cannot transfer leadership: {}", asked);
      return;
    }
    long until = System.nanoTime() + max.toNanos();
    while ((isLeader() || leader() == null) && System.nanoTime() - until < 0) {
      LockSupport.parkNanos(HAND_OVER_LOOK_NANOS);
    }
  }

  /**
   * Leaves the group and waits until the state will not be called again. To be closed before the
   * transports its messages travel over.
   */
  @Override
  public void close() {
    if (!closed.compareAndSet(false, true)) {
      return;
    }
    snapshots.close();
    node.shutdown();
    try {
      node.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      LOG.warn("interrupted while the Raft engine stops");
    }
    requests.close();
  }
}
