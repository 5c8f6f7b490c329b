package io.distfs.client.meta;

import io.distfs.client.call.Background;
import io.distfs.client.call.Cancellation;
import io.distfs.client.call.CompoundCall;
import io.distfs.client.call.HeldSync;
import io.distfs.client.call.MetaCalls;
import io.distfs.client.call.ServerCalls;
import io.distfs.client.call.Waiting;
import io.distfs.client.clock.ClientClock;
import io.distfs.client.clock.Deadline;
import io.distfs.client.journal.ChangeJournal;
import io.distfs.client.journal.StateJournal;
import io.distfs.client.trace.CallTrace;
import io.distfs.client.uplink.Uplink;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileMap;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.inspect.WaitReason;
import io.distfs.shared.key.Scope;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.FeatureLevel;
import io.distfs.shared.message.KeepAlive;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Query;
import io.distfs.shared.message.Result;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.runtime.ThreadKind;
import io.distfs.shared.transport.NotLeaderException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The client's way to the metadata service: queries, mutations, the session. Thread-safe. Finds the
 * leader and stays with it, retries what is safe to retry, and ends every call by the deadline,
 * except for a change that may have reached a server: see {@link #decision}.
 */
public final class MetadataClient implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MetadataClient.class);

  /** Where nobody says how long: the address may be wrong, and a person waits. */
  private static final Duration SILENCE_LIMIT = Duration.ofSeconds(5);

  /** Who waits for longer is told why. */
  private static final Duration UNEXPLAINED_LIMIT = Duration.ofSeconds(1);

  /** The pipeline itself ends a mutation at its deadline; this later one is the safety net. */
  private static final Duration GRACE = Duration.ofSeconds(5);

  /** For what may still be there although no server leads, such as a block. */
  private static final Duration OUTAGE_PATIENCE = Duration.ofMillis(500);

  /** Longer than servers keep a session that they do not hear of. */
  private static final Duration SESSION_END_MAX = Duration.ofSeconds(35);

  /** Internal: the deadline of a hard mount, whose calls wait out any outage. */
  public static final Duration NO_DEADLINE = Duration.ofDays(3650);

  /** After this long without a leader, new calls of a hard mount wait before they begin. */
  private static final Duration HARD_OUTAGE = Duration.ofSeconds(8);

  /** Mounting has an end, also without a deadline. */
  private static final Duration HARD_CONNECT_LIMIT = Duration.ofSeconds(30);

  /** How often a call that waits beyond its deadline checks whether it is to go on. */
  private static final Duration OVERDUE_ROUND = Duration.ofMillis(200);

  /** How soon a replay that waits for the servers notices that the client is closed. */
  private static final Duration REPLAY_ROUND = Duration.ofSeconds(5);

  private static final int TICK_MILLIS = 50;

  private final Questions questions;
  private final ClientClock clock;
  private final Duration deadline;
  private final boolean isSoft;
  private final Outage outage;
  private final Uplink uplink;
  private final LeaderFinder leaders;
  private final Background background;
  private final ScheduledExecutorService timer;
  private final List<Runnable> tickTasks = new CopyOnWriteArrayList<>();
  private final AtomicBoolean isTicking = new AtomicBoolean();
  private volatile boolean closing;
  private volatile CompletableFuture<Boolean> readOnly = CompletableFuture.completedFuture(false);
  private final SessionKeeper keeper;
  private final OrphanReporter orphans;
  private final LockWaiter lockWaiter;
  private final OwnContents contents = new OwnContents();
  private final SliceBlocks slices = new SliceBlocks();
  private final Owner owner;
  private final ChangeJournal changes;

  /**
   * Who connects, where to, and how long an operation may take.
   *
   * @param isSoft whether a change that was sent times out too, though it may still be applied
   */
  public record Settings(
      List<HostPort> servers, Duration deadline, String clientName, boolean isSoft) {
    /** Not soft. */
    public Settings(List<HostPort> servers, Duration deadline, String clientName) {
      this(servers, deadline, clientName, false);
    }
  }

  /** What the client tells and asks the rest of itself. */
  public interface Owner extends HeldInodes {
    /** A session is lost: what was written under it and not committed is lost too. */
    void sessionLost(MetaSession session);

    /**
     * A change may have happened of which its caller was told that it failed: when that is told,
     * and when it is known or can happen no more. In the background, in no order.
     */
    default void doubted(Mutation mutation) {}

    /** Internal: sends or rescues what the {@link ChangeJournal} holds. Blocks. */
    default void replay() {}

    /** Internal: whether the last replay has lost nothing. */
    default boolean hasReplayedAll() {
      return false;
    }

    /** Internal: where the client records what a successor needs. */
    default StateJournal journal() {
      return StateJournal.NONE;
    }
  }

  /** Not connected yet. */
  public MetadataClient(ServerCalls calls, ClientClock clock, Settings settings, Owner owner) {
    this(calls, calls, clock, settings, owner);
  }

  /**
   * As {@link #MetadataClient(ServerCalls, ClientClock, Settings, Owner)}.
   *
   * @param asked questions and changes go through these
   */
  public MetadataClient(
      ServerCalls calls, MetaCalls asked, ClientClock clock, Settings settings, Owner owner) {
    this.clock = clock;
    this.deadline = settings.deadline();
    this.isSoft = settings.isSoft();
    this.uplink = calls.uplink();
    this.outage = new Outage(clock, isHard() ? HARD_OUTAGE : deadline);
    this.leaders = new LeaderFinder(calls, settings.servers(), outage);
    this.questions = new Questions(asked, leaders, clock, deadline);
    this.lockWaiter = new LockWaiter(calls, leaders, clock);
    this.background = new Background();
    this.timer = Scheduler.current().newTimer(ThreadKind.DAEMON, "distfs-client-timer");
    this.orphans = new OrphanReporter(owner, this::queryPatiently, clock, background);
    this.owner = owner;
    this.changes = new ChangeJournal(owner.journal());
    this.keeper =
        new SessionKeeper(
            new MetaSession.SessionParts(
                calls,
                asked,
                leaders,
                clock,
                deadline,
                background,
                contents,
                this::doubted,
                changes),
            ByteString.of(settings.clientName()),
            new SessionKeeper.Listener() {
              @Override
              public void lost(MetaSession session) {
                owner.sessionLost(session);
              }

              @Override
              public void replay() {
                owner.replay();
              }

              @Override
              public long orphanPosition(MetaSession session) {
                return orphans.position(session);
              }

              @Override
              public void heard(MetaSession session, KeepAlive.Reply reply) {
                orphans.heard(session, reply);
                if (reply.clusterEpoch() > map().epoch()) {
                  background.execute(leaders::refresh);
                }
              }
            });
  }

  /**
   * Finds the cluster and opens a session. Waits for servers that answer but have no leader yet, as
   * when cluster and client start together.
   *
   * @throws FsException ETIMEDOUT, naming the servers, if none answers within 5 seconds, or none
   *     leads by the deadline of an operation; EOPNOTSUPP if the feature level is too low
   */
  public void connect() {
    connect(SILENCE_LIMIT, deadline, why -> LOG.debug("no server yet: {}", why));
  }

  /**
   * As {@link #connect()}, for servers that may have to start first.
   *
   * @param silenceMax how long to wait while none answers; as long at least for a leader
   * @param onWait told why, once, where this takes more than a moment
   */
  public void connect(Duration silenceMax, Consumer<String> onWait) {
    connect(silenceMax, silenceMax, onWait);
  }

  private void connect(Duration silenceMax, Duration busyMax, Consumer<String> onWait) {
    Deadline busy = Deadline.in(clock, busyMax);
    Deadline silence = Deadline.in(clock, silenceMax);
    Duration limit = isHard() ? HARD_CONNECT_LIMIT : deadline;
    Deadline end = silenceMax.compareTo(limit) > 0 ? silence : Deadline.in(clock, limit);
    HostPort leader = leaderSoon(silence, onWait);
    if (leader == null) {
      leader = leaders.await(silence, busy, end);
    }
    requireSupportedLevel();
    LOG.info("connected; leader is {}", leader);
    readOnly = firstSession(end).readOnly;
    startTicking();
  }

  /** The feature level, or a lower one. */
  public int level() {
    return leaders.level();
  }

  /** Internal: see {@link FeatureLevel#requireSupported}. Needs no session. */
  public void requireSupportedLevel() {
    if (leaders.level() < FeatureLevel.LOWEST_SERVED) {
      // The server that told it may have been behind. The leader is not, once it has served a
      // query.
      Answer _ = queryPatiently(new Query.StatFilesystem());
      FeatureLevel.requireSupported(leaders.askLevel(Deadline.in(clock, deadline)));
    }
  }

  /** Only a scoped key is refused a plain session, so no other key pays for the query. */
  private MetaSession firstSession(Deadline end) {
    try {
      return keeper.session(end);
    } catch (FsException refusal) {
      if (refusal.errno() != Errno.EACCES) {
        throw refusal;
      }
      keeper.setScope(askScope(refusal));
      return keeper.session(end);
    }
  }

  private Scope askScope(FsException refusal) {
    try {
      if (queryPatiently(new Query.GetScope()) instanceof Answer.KeyScope(Scope scope)) {
        return scope;
      }
    } catch (FsException e) {
      refusal.addSuppressed(e);
    }
    throw refusal;
  }

  /**
   * What the servers confine this client's key to; null if it is not scoped. Known once connected.
   */
  public @Nullable Scope scope() {
    return keeper.scope();
  }

  /** The topmost directory that this client reaches. */
  public InodeId root() {
    Scope scope = scope();
    return scope == null ? InodeId.ROOT : scope.root();
  }

  /** The credentials that a caller acts with under this client's key. */
  public Credentials mapped(Credentials caller) {
    Scope scope = scope();
    return scope == null ? caller : scope.mapping().apply(caller);
  }

  /** Internal: a file map as this client reads by it. See {@link SliceBlocks}. */
  public FileMap readable(FileMap map) {
    return slices.resolve(map);
  }

  /** Internal. A successor takes the key for writable: the kernel enforces a read-only mount. */
  public SessionTransfer transfer() {
    return new SessionTransfer(keeper, leaders, orphans, this::startTicking);
  }

  /** Internal: see {@link Owner#journal}. */
  public StateJournal journal() {
    return owner.journal();
  }

  /** Internal. */
  public ChangeJournal changes() {
    return changes;
  }

  /** Internal. */
  public ReplayGate replays() {
    return keeper.replays();
  }

  /** Internal: the live session, opened if need be. Waits out any outage, but not for a replay. */
  public MetaSession sessionForReplay() {
    return patiently(keeper::sessionForReplay);
  }

  /** Internal: the leader's feature level. Waits out any outage. */
  public int askLevel() {
    return patiently(leaders::askLevel);
  }

  private <T> T patiently(Function<Deadline, T> attempt) {
    while (true) {
      try {
        return attempt.apply(Deadline.in(clock, REPLAY_ROUND));
      } catch (FsException e) {
        if (closing || leaders.isReplaced() || !Retry.isWorthwhile(e.errno())) {
          throw e;
        }
      } catch (NotLeaderException e) {
        LOG.debug("the leader has changed", e);
      }
      Waiting.pause(OVERDUE_ROUND);
    }
  }

  private void startTicking() {
    onTick(_ -> keeper.tick());
    onTick(_ -> orphans.tick(keeper.ifAlive()));
  }

  /** Whether this client connected with a read-only key. Right after that, waits for a commit. */
  public boolean isReadOnly() {
    return readOnly.isDone()
        ? readOnly.join()
        : Waiting.on(readOnly, deadline.plus(GRACE), "first grant of block ids");
  }

  /** EROFS if {@link #isReadOnly}: earlier and clearer than the servers' refusal. */
  public void requireWritable() {
    if (isReadOnly()) {
      throw new FsException(
          Errno.EROFS, "this machine's key is read-only; use a machine that may write");
    }
  }

  /** Null if there is none at once, which the listener is told if there is time to wait for it. */
  private @Nullable HostPort leaderSoon(Deadline silence, Consumer<String> onWait) {
    try {
      return leaders.await(Deadline.in(clock, silence.leftAtMost(UNEXPLAINED_LIMIT)));
    } catch (FsException e) {
      if (!silence.passed()) {
        onWait.accept(e.detail());
      }
      return null;
    }
  }

  /** The servers may carry out what a lost session has sent until they have given it up too. */
  private void doubted(Mutation mutation, boolean isOver) {
    background.execute(() -> owner.doubted(mutation));
    if (isOver) {
      Scheduler.current()
          .delayedExecutor(SESSION_END_MAX, background)
          .execute(() -> owner.doubted(mutation));
    }
  }

  /** As {@link #map}, after asking all servers for theirs; blocks until the leader has answered. */
  public ClusterMap askMap() {
    leaders.refresh();
    return map();
  }

  /** The newest cluster map seen. */
  public ClusterMap map() {
    ClusterMap map = leaders.map();
    if (map == null) {
      throw new FsException(Errno.EHOSTDOWN, "no server has responded yet");
    }
    return map;
  }

  /** The live session; opened if need be, but not in an outage. */
  public MetaSession session() {
    MetaSession alive = keeper.ifAlive();
    if (alive != null && replays().isOpen()) {
      return alive;
    }
    requireServers();
    return keeper.session();
  }

  /** The live session, or null. */
  public @Nullable MetaSession sessionIfAlive() {
    return keeper.ifAlive();
  }

  /** As {@link #sessionIfAlive}, for observers, which outlive the client: null after its close. */
  public @Nullable MetaSession observedSession() {
    return keeper.ifOpenAndAlive();
  }

  /** Returns when the owner has handled every lost session, and replayed the journal. ETIMEDOUT. */
  public void awaitLossHandled() {
    keeper.awaitLossHandled();
    replays().await();
  }

  /** The leader last heard of, or null. */
  public @Nullable HostPort leader() {
    return leaders.known();
  }

  /** Internal. */
  public KeepAliveSender keepAlives() {
    return keeper.sender();
  }

  /** Internal: the timeout for a request, which is longer than usual while the leader is slow. */
  public Duration timeout(HostPort leader, Duration usual) {
    return leaders.timeout(leader, usual);
  }

  /** A call to that leader has failed: maybe another one leads. */
  public void failed(HostPort leader, RuntimeException failure) {
    if (failure instanceof NotLeaderException notLeader) {
      leaders.redirected(leader, notLeader.leader());
    } else if (failure instanceof FsException known
        && (known.errno() == Errno.EHOSTDOWN || known.errno() == Errno.ETIMEDOUT)) {
      leaders.lost(leader);
    }
  }

  /**
   * How long a call may wait now for anything that takes servers: for the deadline of an operation,
   * or a moment, once others have waited for so long without any.
   */
  public Duration patience() {
    return isHard() || leaders.isHopeful() ? HeldSync.limited(deadline) : OUTAGE_PATIENCE;
  }

  /**
   * ETIMEDOUT where others have waited for a whole deadline, and still no server leads. A hard
   * mount waits here instead, where a call can still be cancelled.
   */
  public void requireServers() {
    if (isHard()) {
      leaders.awaitEndOfOutage(() -> closing);
    } else {
      leaders.requireHope();
    }
  }

  private boolean isHard() {
    return deadline.equals(NO_DEADLINE);
  }

  /** The answer to a question that is answered with bytes, as {@link #query}. */
  public ByteString queryBytes(Query query) {
    Answer answer = query(query);
    if (answer instanceof Answer.Bytes bytes) {
      return bytes.bytes();
    }
    throw new FsException(
        Errno.EPROTO, "unexpected response: " + answer.getClass().getSimpleName());
  }

  /** The answer to a question; in an outage at once an error. Errnos of the server are thrown. */
  public Answer query(Query query) {
    return request(() -> replays().query(() -> queryPatiently(query)));
  }

  /** Fails at once in an outage, unless it is the rest of a {@link CompoundCall}. */
  private <T> T request(Supplier<T> attempt) {
    while (true) {
      long began = clock.nanos();
      try {
        requireServers();
        return attempt.get();
      } catch (FsException e) {
        noteTimeout(e, began);
        if (e.errno() != Errno.ETIMEDOUT || !CompoundCall.hasChanged() || !mayOutlastDeadline()) {
          throw e;
        }
      }
      Waiting.pause(OVERDUE_ROUND);
    }
  }

  private boolean mayOutlastDeadline() {
    return !isSoft && !closing && !leaders.isReplaced() && !Cancellation.isSuspected();
  }

  /** Internal: the calling thread has queued or committed a change of names or attributes. */
  public void noteChange() {
    if (!isSoft) {
      CompoundCall.noteChange();
    }
  }

  /** Internal: one attempt, which does not wait for a leader. A refusal is returned. */
  public Answer prefetch(Query.Prefetch query) {
    return questions.askOnce(query);
  }

  private void noteTimeout(FsException failure, long beganNanos) {
    if (failure.errno() == Errno.ETIMEDOUT) {
      outage.waitedSince(beganNanos);
    }
  }

  /**
   * As {@link #query}, but waits in an outage too: for what fails with written bytes, whose own
   * time is not over.
   */
  public Answer queryPatiently(Query query) {
    return questions.ask(query);
  }

  /** Carries out a mutation and waits for its {@link #decision}, whose errno is thrown. */
  public Result mutate(Mutation mutation) {
    return mutate(mutation, () -> {});
  }

  /**
   * As {@link #mutate(Mutation)}, if a check passes that looks at what hangs on the session, such
   * as locks: what it finds holds for the one the mutation is carried out under.
   *
   * @param check throws what the mutation shall fail with
   */
  public Result mutate(Mutation mutation, Runnable check) {
    return inSession(
        session -> {
          check.run();
          return session.submit(mutation, !isSoft);
        },
        mutation.getClass().getSimpleName());
  }

  /** As {@link #mutate} for one that makes an inode. */
  public Result make(Function<InodeId, Mutation> make) {
    return make(make, () -> {});
  }

  /** As {@link #mutate(Mutation, Runnable)} for one that makes an inode. */
  public Result make(Function<InodeId, Mutation> make, Runnable check) {
    return inSession(
        session -> {
          check.run();
          return session.submitMake(make, !isSoft);
        },
        "MakeNode");
  }

  /**
   * Submits and waits; again in the next session where one ends before anything has happened. Not
   * where it had locks: others may have them now, and the change may have relied on one.
   */
  private Result inSession(Function<MetaSession, CompletableFuture<Outcome>> submit, String what) {
    Result result = request(() -> inSession(submit, what, Deadline.in(clock, deadline)));
    noteChange();
    return result;
  }

  private Result inSession(
      Function<MetaSession, CompletableFuture<Outcome>> submit, String what, Deadline end) {
    while (true) {
      MetaSession session = keeper.session(end);
      CompletableFuture<Outcome> submitted;
      try {
        submitted = submit.apply(session);
      } catch (FsException e) {
        if (session.alive() || !isReplaceable(session) || end.passed()) {
          throw e;
        }
        continue;
      }
      Outcome outcome = decision(submitted, end.leftAtMost(deadline), what);
      if (!(outcome.result() instanceof Result.SessionGone)
          || !isReplaceable(session)
          || end.passed()) {
        return result(outcome, what);
      }
    }
  }

  /**
   * Whether a change that a session has not carried out may be made in the next one: not if it may
   * rely on a lock, or on changes before it that are lost.
   */
  private boolean isReplaceable(MetaSession ended) {
    if (ended.isReplayed()) {
      replays().await();
    }
    return !ended.hasLocks()
        && (ended.dirty().count() == 0 || (ended.isReplayed() && owner.hasReplayedAll()));
  }

  /**
   * Internal: sends mutations without waiting in between, and returns the {@link #decision} of
   * each, whatever its errno.
   */
  public List<Outcome> mutateAll(List<Mutation> mutations, String what) {
    MetaSession session = session();
    List<CompletableFuture<Outcome>> sent =
        mutations.stream().map(mutation -> session.submit(mutation, !isSoft)).toList();
    return sent.stream().map(one -> decision(one, deadline, what)).toList();
  }

  /**
   * Waits for the outcome of a change, beyond the deadline if it was sent. So ETIMEDOUT means that
   * it is never applied, unless this client is soft. EIO leaves that open: the session has ended,
   * or the caller may have been killed.
   */
  private Outcome decision(CompletableFuture<Outcome> submitted, Duration left, String what) {
    CallTrace.expect(WaitReason.COMMIT);
    if (isSoft) {
      return Waiting.on(submitted, left.plus(GRACE), what);
    }
    Duration round = left.plus(GRACE);
    while (!Waiting.endsWithin(submitted, round)) {
      round = OVERDUE_ROUND;
      if (!mayOutlastDeadline()) {
        submitted.completeExceptionally(
            new FsException(
                Errno.EIO, what + ": stopped waiting for the servers; it may still be applied"));
      }
    }
    return Waiting.on(submitted, Duration.ZERO, what);
  }

  /** Waits for a submitted mutation. Errnos of the outcome are thrown. */
  public Result await(CompletableFuture<Outcome> submitted, String what) {
    return result(outcome(submitted, what), what);
  }

  /** Whether the servers said no, and did nothing; else the command may have been carried out. */
  public static boolean isRefusal(FsException e) {
    return e.errno() != Errno.EIO && e.errno() != Errno.ETIMEDOUT;
  }

  /** As {@link #await} for what has no deadline: it ends with its outcome, or with the session. */
  public Result awaitPatiently(CompletableFuture<Outcome> submitted, String what) {
    CallTrace.expect(WaitReason.COMMIT);
    Waiting.until(submitted.handle((_, _) -> null));
    return await(submitted, what);
  }

  /** Internal: the measurements of this client's uploads. */
  public Uplink uplink() {
    return uplink;
  }

  /** Waits for what goes on in the background. ETIMEDOUT once uploads make no progress. */
  public void awaitDirty(CompletableFuture<Void> over, String what) {
    long began = clock.nanos();
    try {
      if (!over.isDone()) {
        Void _ =
            uplink
                .demand()
                .during(
                    () ->
                        uplink.awaitWhileMoving(
                            patience(), limit -> Waiting.on(over, limit, what)));
      }
    } catch (FsException e) {
      noteTimeout(e, began);
      throw e;
    }
  }

  private static Result result(Outcome outcome, String what) {
    if (outcome.errno() != Errno.OK) {
      throw new FsException(outcome.errno(), what);
    }
    return outcome.result();
  }

  /** Waits for what becomes of a submitted mutation, whatever its errno. */
  public Outcome outcome(CompletableFuture<Outcome> submitted, String what) {
    CallTrace.expect(WaitReason.COMMIT);
    return Waiting.on(submitted, deadline.plus(GRACE), what);
  }

  /** Which versions of contents this client has made. */
  public OwnContents ownContents() {
    return contents;
  }

  /** Waits for locks. */
  public LockWaiter lockWaiter() {
    return lockWaiter;
  }

  /** An inode lost its last name by a command of this client. */
  public void unlinked(InodeId inode) {
    orphans.unlinked(inode);
  }

  /** The same by a change that went ahead: it is the orphan of this number, of so many bytes. */
  public void unlinkedAhead(InodeId inode, long number, long bytes) {
    orphans.unlinkedAhead(inode, number, bytes);
  }

  /** Whether the servers keep an inode without a name for this client, which has it open now. */
  public boolean keeps(InodeId inode) {
    return orphans.keeps(inode);
  }

  /** If an inode without a name is open here, tells the servers before any later change. */
  public void reportIfOpen(InodeId inode) {
    orphans.reportIfOpen(inode);
  }

  /** The last open of an inode is gone, or the last reference to one without a name. */
  public void released(InodeId inode) {
    orphans.released(inode);
  }

  /** Calls the task on each tick, about 20 times a second; it must not block. */
  public void onTick(Consumer<ClientClock> task) {
    tickTasks.add(() -> task.accept(clock));
    if (isTicking.compareAndSet(false, true)) {
      var _ =
          timer.scheduleWithFixedDelay(this::tick, TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  /** One timer job for all tasks: separate ones drift apart, and each then wakes the thread. */
  private void tick() {
    for (Runnable task : tickTasks) {
      if (!closing) {
        guarded(task);
      }
    }
  }

  /** Internal: the cluster's open sessions; 0 if no leader has reported them. */
  public int clusterSessions() {
    return leaders.sessions();
  }

  /** Ends the session, waiting at most so long for the server. */
  public void close(Duration within) {
    closing = true;
    keeper.close(within);
    leave();
  }

  /** Internal: stops all background work, and leaves the session open. */
  public void leave() {
    closing = true;
    timer.shutdownNow();
    background.close();
  }

  @Override
  public void close() {
    close(deadline);
  }

  /** A task that fails must not silence the timer, which drops a periodic task that throws. */
  private void guarded(Runnable task) {
    try {
      task.run();
    } catch (FsException | RejectedExecutionException e) {
      if (closing) {
        LOG.debug("the client was closed during a periodic task", e);
      } else {
        LOG.warn("periodic task failed: {}", e.getMessage());
      }
    } catch (Throwable e) { // an Error too: the system may have no thread to give for a while
      LOG.error("periodic task failed", e);
    }
  }
}
