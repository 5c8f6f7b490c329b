package io.distfs.client.meta;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.client.call.HeldSync;
import io.distfs.client.call.ServerCalls;
import io.distfs.client.call.Waiting;
import io.distfs.client.clock.ClientClock;
import io.distfs.client.clock.Deadline;
import io.distfs.client.journal.Backlog;
import io.distfs.client.journal.InheritedState;
import io.distfs.client.journal.ReplayRecord;
import io.distfs.client.journal.StateJournal;
import io.distfs.client.journal.StateRecord;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.key.Scope;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.KeepAlive;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.OrphanPage;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Result;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.transport.NotLeaderException;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the client's session, keeps it alive, gives it up in time, and opens another. Thread-safe;
 * {@link #tick} is called a few times a second once a session was opened.
 *
 * <p>A session without leases counts as lost a tenth of its time before the server gives it up,
 * measured from the sending of the last keep-alive that was answered, so the client always stops
 * first. One is sent every tenth, so that standing still for two thirds of the time is survived
 * whenever it begins; it costs the leader a read barrier, and no entry of the log.
 *
 * <p>After standing still for longer the servers are asked first: they may have stood still as
 * well, as on one machine they do, or not have looked at the time yet.
 */
final class SessionKeeper {
  private static final Logger LOG = LoggerFactory.getLogger(SessionKeeper.class);
  private static final Duration ATTEMPT_LIMIT = Duration.ofSeconds(3);
  private static final Duration RETRY_PAUSE = Duration.ofMillis(50);
  private static final long RETRY_NANOS = 500_000_000L;
  private static final long POSITION_NANOS = 1_000_000_000L;
  private static final int SESSION_MILLIS_ASSUMED = 20_000;

  /** Without an attempt for so long, though one was due: the process stood still. */
  private static final long STOOD_STILL_NANOS = 2_000_000_000L;

  private final MetaSession.SessionParts parts;
  private final ServerCalls calls;
  private final LeaderFinder leaders;
  private final ClientClock clock;
  private final ByteString clientName;
  private final Listener listener;
  private final StateJournal journal;
  private final KeepAliveSender sender;
  private final ReplayGate replays;
  private final ReentrantLock opening = Scheduler.current().newLock();

  /**
   * Of the session asked for, until there was an answer: the same again gives the same session.
   * Whoever holds {@link #opening} uses it.
   */
  private UUID nonce = Scheduler.current().randomUuid();

  /** The last session opened, alive or not. */
  private volatile @Nullable MetaSession last;

  /** What the client takes its key's scope to be. The leader opens no session if that is wrong. */
  private volatile @Nullable Scope scope;

  /** Set if an inherited session goes on with its old numbers, whatever becomes of the backlog. */
  private volatile ReplayRecord.@Nullable Numbers inheritedNumbers;

  private final OutageLog outage = new OutageLog();
  private final ReentrantLock lock = Scheduler.current().newLock();

  @GuardedBy("lock")
  private @Nullable MetaSession current;

  /** Of the current session. */
  @GuardedBy("lock")
  private StateRecord.@Nullable Session recorded;

  @GuardedBy("lock")
  private long aliveSince;

  @GuardedBy("lock")
  private long lastSent;

  /** Whether the last reply brought orphans, so that the leader awaits a new position. */
  @GuardedBy("lock")
  private boolean owesPosition;

  /** When the keep-alive was sent whose reply the listener last heard of. */
  @GuardedBy("lock")
  private long toldNanos;

  /** When the first keep-alive after {@link #aliveSince} was due. */
  @GuardedBy("lock")
  private long awaitedSince;

  @GuardedBy("lock")
  private int sessionMillis = SESSION_MILLIS_ASSUMED;

  /** Whether the servers were asked past the time that began at {@link #aliveSince}. */
  @GuardedBy("lock")
  private boolean askedLate;

  /** Until then their answer is awaited. */
  @GuardedBy("lock")
  private long askedLateUntil;

  @GuardedBy("lock")
  private boolean closed;

  /** Hears of sessions. Called on any thread; must not block. */
  interface Listener {
    /** A session is lost, and with it whatever was not committed. The next one waits for this. */
    void lost(MetaSession session);

    /** Sends or rescues what the journal holds. Blocks, unlike the others. */
    default void replay() {}

    /** The server's answer to a keep-alive. */
    void heard(MetaSession session, KeepAlive.Reply reply);

    /** See {@link KeepAlive#orphanPosition}. */
    long orphanPosition(MetaSession session);
  }

  SessionKeeper(MetaSession.SessionParts parts, ByteString clientName, Listener listener) {
    this.journal = parts.journal().state();
    this.replays = new ReplayGate(parts.clock(), parts.deadline());
    this.parts = parts;
    this.calls = parts.calls();
    this.leaders = parts.leaders();
    this.clock = parts.clock();
    this.clientName = clientName;
    this.listener = listener;
    this.sender = new KeepAliveSender(parts, listener::orphanPosition, this::renewed);
  }

  ReplayGate replays() {
    return replays;
  }

  KeepAliveSender sender() {
    return sender;
  }

  @Nullable Scope scope() {
    return scope;
  }

  void setScope(@Nullable Scope known) {
    scope = known;
  }

  /** The live session, opened if need be; blocks then. */
  MetaSession session() {
    return session(Deadline.in(clock, parts.deadline()));
  }

  /**
   * As {@link #session()}, by a deadline of the caller's. One caller at a time looks for a leader,
   * and the others do not wait for it longer than for the session.
   */
  MetaSession session(Deadline deadline) {
    while (true) {
      replays.await();
      MetaSession session = sessionForReplay(deadline);
      if (replays.isOpen()) { // else the last session has ended meanwhile
        return session;
      }
    }
  }

  /** As {@link #session(Deadline)}, without waiting for a replay. */
  MetaSession sessionForReplay(Deadline deadline) {
    MetaSession alive = ifAlive();
    if (alive != null) {
      return alive;
    }
    Duration left = deadline.left();
    if (!Waiting.toLock(opening, left)) {
      throw new FsException(Errno.ETIMEDOUT, "timed out opening a session");
    }
    try {
      MetaSession known = ifAlive();
      return known != null ? known : open(deadline);
    } finally {
      opening.unlock();
    }
  }

  /** If the last session is lost, returns when the listener has heard of it. ETIMEDOUT. */
  void awaitLossHandled() {
    MetaSession session = last;
    if (session != null && !session.alive()) {
      Void _ =
          Waiting.on(
              session.lossHandled,
              HeldSync.limited(parts.deadline()),
              "end of session " + session.id());
    }
  }

  /** As {@link #ifAlive}, but null once the client is closed. */
  @Nullable MetaSession ifOpenAndAlive() {
    lock.lock();
    try {
      return closed ? null : ifAlive();
    } finally {
      lock.unlock();
    }
  }

  /** The live session, or null. */
  @Nullable MetaSession ifAlive() {
    lock.lock();
    try {
      if (closed) {
        throw new FsException(Errno.EIO, "the client is closed");
      }
      return current != null && current.alive() ? current : null;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Sends a keep-alive when due, ends what is past its deadline, gives up a session in time, and
   * replaces one that was lost.
   */
  void tick() {
    sender.tick();
    MetaSession session;
    boolean due;
    boolean over;
    boolean asking;
    long silent;
    lock.lock();
    try {
      if (closed) {
        return;
      }
      session = current;
      long now = clock.nanos();
      long tenth = sessionMillis * 1_000_000L / 10;
      // Not since the last answer: with a long session timeout, none is due for a minute.
      boolean isAwaited = aliveSince != 0 && awaitedSince - aliveSince > 0;
      silent = isAwaited ? now - awaitedSince : 0;
      over = now - aliveSince > sessionMillis * 900_000L;
      if (over && !askedLate && now - lastSent > STOOD_STILL_NANOS) {
        askedLate = true;
        askedLateUntil = now + ATTEMPT_LIMIT.toNanos();
      }
      asking = askedLate && now - askedLateUntil < 0;
      long period = owesPosition ? Math.min(tenth, POSITION_NANOS) : tenth;
      due =
          (session == null || now - aliveSince >= period || leaders.known() == null)
              && now - lastSent >= Math.min(tenth, RETRY_NANOS);
      if (due) {
        lastSent = now;
        awaitedSince = isAwaited ? awaitedSince : now;
      }
    } finally {
      lock.unlock();
    }
    outage.look(silent);
    if (session == null) {
      if (due) {
        parts.background().execute(this::replace);
      }
      return;
    }
    if (!asking) { // else the answers to what is past its deadline may have come meanwhile
      session.expire();
    }
    session.renewBlockGrant();
    if (over && !asking && !session.outlastsSilence()) {
      lose(session, "no keep-alive reached the server in time");
    } else if (due) {
      keepAlive(session);
    }
  }

  /** Ends the session at the server, waiting at most so long. */
  void close(Duration within) {
    MetaSession session;
    lock.lock();
    try {
      closed = true;
      session = current;
      current = null;
    } finally {
      lock.unlock();
    }
    if (session == null || !session.alive()) {
      return;
    }
    try {
      Outcome _ = Waiting.on(session.submit(new Mutation.CloseSession()), within, "close session");
    } catch (FsException e) {
      LOG.warn(
          "session {} not closed, the server will expire it: {}", session.id(), e.getMessage());
    }
    if (session.end("closed", false)) {
      session.lossHandled.complete(null);
    }
  }

  private void lose(MetaSession session, String reason) {
    boolean isReplayed = parts.journal().isOn();
    if (isReplayed) { // first: the end wakes calls that wait for its changes
      replays.close();
    }
    // Before there is another: what was written under this one is not for that.
    boolean wasAlive = session.end(reason, isReplayed);
    lock.lock();
    try {
      if (current == session) {
        current = null;
        recorded = null;
        journal.remove(StateRecord.Session.KEY);
      }
    } finally {
      lock.unlock();
    }
    if (wasAlive) {
      LOG.error("session {} is lost: {}", session.id(), reason);
      try {
        parts.background().execute(() -> handleLoss(session));
      } catch (RejectedExecutionException _) { // the client is closing, and waits for the rescue
        handleLoss(session);
      }
    } else if (isReplayed) {
      replays.open();
    }
  }

  private void handleLoss(MetaSession session) {
    try {
      listener.lost(session);
    } finally {
      session.lossHandled.complete(null);
      if (session.isReplayed()) {
        replay(() -> {});
      }
    }
  }

  private void replay(Runnable afterwards) {
    try {
      listener.replay();
      afterwards.run();
    } finally {
      replays.open();
    }
  }

  /**
   * Opens a session though nobody asks for one: what this client has open and others remove is kept
   * by the servers for a session only.
   */
  private void replace() {
    try {
      Deadline end = Deadline.in(clock, ATTEMPT_LIMIT);
      HostPort _ = soughtOnce(end);
      MetaSession _ = sessionForReplay(end);
    } catch (FsException e) {
      LOG.debug("no session in place of the lost one yet: {}", e.getMessage());
    }
  }

  /** One question to each server where none answers: this goes on as long as they are away. */
  private HostPort soughtOnce(Deadline end) {
    return leaders.await(Deadline.in(clock, Duration.ZERO), end);
  }

  private MetaSession open(Deadline deadline) {
    // Otherwise a change could be committed on top of a loss that is not fenced yet.
    awaitLossHandled();
    Mutation.OpenSession open = new Mutation.OpenSession(nonce, clientName, scope);
    Command command = Command.system(open);
    while (true) {
      HostPort leader = leaders.await(deadline);
      if (deadline.passed()) { // a leader that answers within no time would be held for lost
        throw new FsException(Errno.ETIMEDOUT, "no session with " + leader + " in time");
      }
      long sent = clock.nanos();
      try {
        Duration limit = deadline.leftAtMost(leaders.timeout(leader, ATTEMPT_LIMIT));
        Outcome outcome =
            Waiting.on(calls.mutate(leader, command, limit), limit.multipliedBy(2), "open session");
        nonce = Scheduler.current().randomUuid();
        if (outcome.result() instanceof Result.SessionOpened opened) {
          return begin(new StateRecord.Session(opened.session(), open.nonce(), 0, true), sent);
        }
        throw new FsException(
            outcome.errno() == Errno.OK ? Errno.EPROTO : outcome.errno(), "session not opened");
      } catch (NotLeaderException e) {
        leaders.redirected(leader, e.leader());
      } catch (FsException e) {
        if (!Retry.isWorthwhile(e.errno()) || deadline.passed()) {
          throw e;
        }
        leaders.failed(leader, e);
      }
      Waiting.pause(RETRY_PAUSE);
    }
  }

  private MetaSession begin(StateRecord.Session opened, long sentNanos) {
    journal.put(opened);
    MetaSession session = install(opened, sentNanos);
    LOG.info("session {} opened", session.id());
    session.prefetchIds();
    sender.restart();
    keepAlive(session);
    return session;
  }

  /**
   * Makes a predecessor's session the current one. Sends and records nothing before {@link
   * #resume}.
   */
  void inherit(StateRecord.Session left, long firstNumber) {
    MetaSession session = install(left, clock.nanos());
    ReplayRecord.Numbers open =
        left.nextSequence() == 0 ? parts.journal().backlog().openNumbers(left.id()) : null;
    inheritedNumbers = open;
    long first = open != null ? open.lowestOpen() : firstNumber;
    session.inherit(left.nextSequence() != 0 ? left.nextSequence() : first);
    if (left.mayHaveLeases()) {
      session.noteLeases();
    }
  }

  /** Begins to speak for the inherited session, if there is one, and to replay. Does not block. */
  void resume() {
    MetaSession session = ifAlive();
    StateRecord.Session left = session == null ? null : record(session, 0);
    Backlog backlog = parts.journal().backlog();
    boolean isDue = !backlog.isEmpty() || inheritedNumbers != null;
    if (isDue) {
      replays.close();
    }
    Runnable afterwards =
        session == null || left == null ? () -> {} : resume(session, left, backlog);
    if (isDue) {
      parts.background().execute(() -> replay(afterwards));
    }
  }

  /**
   * Returns the rest, for after the replay: that needs the write leases which a resumption ends.
   */
  private Runnable resume(MetaSession session, StateRecord.Session left, Backlog backlog) {
    ReplayRecord.Numbers open = inheritedNumbers;
    if (open == null) {
      fencePredecessor(session, left);
      return () -> {};
    }
    session.resend(
        LongStream.range(open.lowestOpen(), open.next())
            .mapToObj(
                sequence ->
                    InheritedState.isFirstNumber(sequence)
                        ? new Mutation.ResumeSession(left.nonce())
                        : backlog.commandFor(left.id(), sequence))
            .toList());
    return () -> fencePredecessor(session, left);
  }

  /** The servers may have answered that the session has ended before the next command is added. */
  private static void fencePredecessor(MetaSession session, StateRecord.Session left) {
    try {
      session.resume(left.nonce(), left.nextSequence() != 0);
      session.prefetchIds();
    } catch (FsException e) {
      LOG.debug("session {} is not resumed: {}", left.id(), e.getMessage());
      session.abandon();
    }
  }

  /**
   * Stops sending and records the next number; false without a session, or with commands in flight.
   */
  boolean freeze() {
    MetaSession session = ifAlive();
    long next = session == null ? 0 : session.freeze();
    return session != null && next != 0 && record(session, next) != null;
  }

  /** Undoes {@link #freeze}, in the journal first. */
  void thaw() {
    MetaSession session = ifAlive();
    if (session != null && record(session, 0) != null) {
      session.thaw();
    }
  }

  /** Returns the previous record; null if the session has ended. */
  private StateRecord.@Nullable Session record(MetaSession session, long nextSequence) {
    lock.lock();
    try {
      StateRecord.Session before = current == session ? recorded : null;
      if (before != null) {
        recorded =
            new StateRecord.Session(
                before.id(),
                before.nonce(),
                nextSequence,
                nextSequence == 0 || session.outlastsSilence());
        journal.put(recorded);
      }
      return before;
    } finally {
      lock.unlock();
    }
  }

  private MetaSession install(StateRecord.Session opened, long sentNanos) {
    Consumer<MetaSession> onGone = gone -> lose(gone, "the server does not know it");
    MetaSession session = new MetaSession(opened.id(), parts, onGone);
    session.openedWith(opened.nonce());
    last = session;
    lock.lock();
    try {
      current = session;
      recorded = opened;
      aliveSince = sentNanos;
      awaitedSince = sentNanos;
      toldNanos = 0;
      askedLate = false;
    } finally {
      lock.unlock();
    }
    return session;
  }

  private void keepAlive(MetaSession session) {
    HostPort leader = leaders.known();
    if (leader != null) {
      keepAlive(session, leader);
    } else {
      // Virtual threads are not preempted, so busy ones can delay the task until the leases expire.
      leaders.startSearch();
      parts.background().execute(() -> keepAliveOnceFound(session));
    }
  }

  private void keepAliveOnceFound(MetaSession session) {
    try {
      keepAlive(session, soughtOnce(Deadline.in(clock, ATTEMPT_LIMIT)));
    } catch (FsException e) {
      LOG.debug("no leader for a keep-alive of session {}: {}", session.id(), e.getMessage());
    }
  }

  private void keepAlive(MetaSession session, HostPort leader) {
    if (sender.needsPlain(session, leader)) {
      var _ =
          sender
              .send(session, leader)
              .whenComplete(
                  (_, thrown) -> {
                    if (thrown != null) {
                      notRenewed(session, leader, Waiting.failure(thrown));
                    }
                  });
    }
  }

  private void renewed(
      MetaSession session, KeepAlive.Reply reply, long sentNanos, boolean hasLeases) {
    lock.lock();
    try {
      if (current != session) {
        return;
      }
      if (sentNanos - aliveSince > 0) {
        aliveSince = sentNanos;
        askedLate = false;
      }
      sessionMillis = Math.max(1, reply.sessionMillis());
      OrphanPage page = reply.orphans();
      owesPosition = page != null && page.after() < reply.orphanSequence();
      if (hasLeases
          && page == null
          && toldNanos != 0
          && sentNanos - toldNanos < sessionMillis * 100_000L) {
        return; // without a page, each reply can cost a query and a commit
      }
      toldNanos = sentNanos;
    } finally {
      lock.unlock();
    }
    listener.heard(session, reply);
  }

  private void notRenewed(MetaSession session, HostPort leader, RuntimeException failure) {
    if (failure instanceof NotLeaderException notLeader) {
      leaders.redirected(leader, notLeader.leader());
    } else if (session.alive()) {
      LOG.debug("keep-alive of session {} failed: {}", session.id(), failure.getMessage());
      leaders.lost(leader);
    }
  }
}
