package io.distfs.client.lease;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.client.call.LeaseCalls;
import io.distfs.client.call.Waiting;
import io.distfs.client.clock.LeaderClock;
import io.distfs.client.meta.MetaSession;
import io.distfs.client.meta.MetadataClient;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.AwaitRecall;
import io.distfs.shared.message.Generation;
import io.distfs.shared.message.LeasedKeepAlive;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.SessionMode;
import io.distfs.shared.runtime.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the leases of a session: says each second that it is alive, and gives back what the leader
 * wants back. Thread-safe; {@link #tick} is called some times a second and does not block.
 */
public final class LeaseKeeper {
  private static final Logger LOG = LoggerFactory.getLogger(LeaseKeeper.class);

  private static final long EACH_NANOS = 1_000_000_000L;

  /** After a failure: all changes wait until a new leader has heard every session. */
  private static final long RETRY_NANOS = 200_000_000L;

  /** Outlasts a failover. After it the front end serves as in an outage, and caches nothing. */
  private static final Duration FIRST_REPLY_LIMIT = Duration.ofSeconds(30);

  private static final Duration CLOCK_STEP_TOLD = Duration.ofSeconds(1);

  private static final long NANOS_PER_MILLI = 1_000_000;

  private final MetadataClient metadata;
  private final LeaseCalls calls;
  private final HeldLeases held;
  private final WriteLeases writes;
  private final Ahead ahead;
  private final LeaderClock clock;
  private final Executor background;
  private final FrontEnd frontEnd;
  private final RecallLoop recalls;
  private final CreditKeeper credits;
  private final AtomicBoolean cleaning = new AtomicBoolean();
  private final ReentrantLock lock = Scheduler.current().newLock();

  @GuardedBy("lock")
  private long nextNanos;

  @GuardedBy("lock")
  private @Nullable HostPort lastLeader;

  private final CompletableFuture<Void> firstReply = new CompletableFuture<>();
  private volatile boolean wanted;

  /** The session that has told the servers of its bounded creations. */
  private final AtomicReference<@Nullable MetaSession> bounded = new AtomicReference<>();

  /** Whoever has caches of its own over this client's. Thread-safe. */
  public interface FrontEnd {

    /**
     * Has it answer nothing of an inode out of its caches any more.
     *
     * @return for how many nanoseconds it may still believe a name of it
     */
    long forget(InodeId inode);

    /**
     * As {@link #forget}, but keeps the content of an open file. Empty, with nothing done, if there
     * is none to keep.
     */
    default OptionalLong forgetAttributes(InodeId inode) {
      return OptionalLong.empty();
    }

    /**
     * Tries to invalidate the entries that {@link #forget} has left; returns where none is left.
     */
    default Set<InodeId> forgetEntries(List<InodeId> inodes) {
      return Set.of();
    }

    /**
     * Has it answer nothing out of its caches any more that it has of the content of open files.
     * Nobody takes that back: leases from before a new leader, or from before they lapsed, are
     * unknown to the servers.
     */
    void forgetContent();

    /** Returns, in a moment, when those are done who are just using the lease of an inode. */
    void awaitUsers(InodeId inode);

    /** Whether a file is open, so that {@link #forget} would discard cached content. */
    default boolean isOpen(InodeId inode) {
      return false;
    }
  }

  /** What this client has changed, and the servers may not have heard of. Thread-safe. */
  public interface Ahead {
    /** Whether close(2) and changes of names return before their commit. */
    boolean coversAll();

    /** Whether something of an inode lies in a buffer. */
    boolean isBuffered(InodeId inode);

    /** Returns when what lay in the buffers of these has its place among the changes. ETIMEDOUT. */
    void emptyBuffers(List<InodeId> inodes);

    /** Returns when the changes of these are committed, or never will be. ETIMEDOUT. */
    void commit(List<InodeId> inodes);

    /** Returns when all changes so far are committed; errors are left to their files. ETIMEDOUT. */
    default void commitAll() {}
  }

  /** What it works with. */
  public record Parts(
      MetadataClient metadata,
      LeaseCalls calls,
      HeldLeases held,
      WriteLeases writes,
      Ahead ahead,
      LeaderClock clock,
      Executor background,
      FrontEnd frontEnd) {}

  /** Of a client whose calls go through {@link LeasedCalls} with the same leases. */
  public LeaseKeeper(Parts parts) {
    this.metadata = parts.metadata();
    this.calls = parts.calls();
    this.held = parts.held();
    this.writes = parts.writes();
    this.ahead = parts.ahead();
    this.clock = parts.clock();
    this.background = parts.background();
    this.frontEnd = parts.frontEnd();
    this.recalls = new RecallLoop(parts);
    this.credits = new CreditKeeper(parts, recalls);
    this.nextNanos = clock.nanos();
  }

  /**
   * There is a front end that can be told to forget: from now on nothing is believed without a
   * lease. Returns when the leader has accepted a keep-alive, or the session is lost. A successor
   * does not wait, since it must take over during an outage too.
   */
  public void begin() {
    held.suspend();
    wanted = true;
    if (!recalls.isPaused()) {
      Waiting.until(Scheduler.current().completeOnTimeout(firstReply, null, FIRST_REPLY_LIMIT));
    }
  }

  /**
   * Internal: while paused it sends no keep-alive and responds to no new recall, so that another
   * process can.
   */
  public void setPaused(boolean isPaused) {
    recalls.setPaused(isPaused);
  }

  /** Internal: passes the recalls of lock delegations to a listener, which must not block. */
  public void onDelegationRecall(BiConsumer<SessionId, AwaitRecall.Recall> listener) {
    recalls.onDelegationRecall(listener);
  }

  /** Sends what is due. */
  public void tick() {
    if (!wanted || recalls.isPaused()) {
      return;
    }
    MetaSession session = metadata.sessionIfAlive();
    SessionId holder = held.session();
    if (holder != null && (session == null || !session.id().equals(holder))) {
      held.suspend(); // what a lost session was told counts no more, nor what it has changed
      writes.end();
      background.execute(frontEnd::forgetContent);
      next(0);
    }
    if (held.lapsed()) {
      background.execute(frontEnd::forgetContent);
    }
    if (session == null) {
      firstReply.complete(null); // no keep-alive is sent that could end the wait
    }
    HostPort leader = metadata.leader();
    // A late command of a dead predecessor would change what is cached, without a recall.
    // So would a replay, and a response to a recall would give away the leases that it relies on.
    if (session == null || leader == null || session.isResuming() || !metadata.replays().isOpen()) {
      return;
    }
    credits.tick();
    if (!metadata.keepAlives().isAwaited(session, leader) && isDue(leader)) {
      keepAlive(leader, session);
    }
    // An inherited session may owe a response before the leader accepts its first keep-alive.
    if (held.session() != null || session.outlastsSilence()) {
      recalls.listen(leader, session.id());
    }
  }

  /** At once for a new leader, which admits no change before it has heard every session. */
  private boolean isDue(HostPort leader) {
    lock.lock();
    try {
      long now = clock.nanos();
      boolean isDue = now - nextNanos >= 0 || !leader.equals(lastLeader);
      lastLeader = leader;
      if (isDue) {
        nextNanos = now + EACH_NANOS;
      }
      return isDue;
    } finally {
      lock.unlock();
    }
  }

  /** The next sign of life is due then. */
  private void next(long inNanos) {
    lock.lock();
    try {
      nextNanos = clock.nanos() + inNanos;
    } finally {
      lock.unlock();
    }
  }

  private void keepAlive(HostPort leader, MetaSession of) {
    long sent = clock.nanos();
    long sentBoot = clock.bootNanos();
    long clean = writes.clean(of.lowestOpen(), ahead::isBuffered);
    CompletableFuture<LeasedKeepAlive.Reply> _ =
        metadata
            .keepAlives()
            .send(calls, of, leader, held.entered(of.id()), clean)
            .whenComplete(
                (reply, thrown) -> {
                  if (thrown != null) {
                    failed(leader, Waiting.failure(thrown));
                  } else if (of.alive()) {
                    heard(of, reply, sent, sentBoot);
                  }
                  if (thrown == null || !of.alive()) {
                    firstReply.complete(null);
                  }
                });
  }

  private void heard(
      MetaSession session, LeasedKeepAlive.Reply reply, long sentNanos, long sentBootNanos) {
    session.noteLeases();
    setClock(reply.time(), sentNanos);
    writes.room(reply.hasRoom() || reply.isInlineFull(), reply.isInlineFull());
    writes.hints(reply.hints());
    if (reply.hints().contains(LeasedKeepAlive.Hint.FILE_LIMITS)
        && writes.credit().state() == QuotaCredit.State.NONE // whose mode includes this one
        && !session.equals(bounded.getAndSet(session))) {
      background.execute(() -> declareBounded(session));
    }
    long until = sentBootNanos + reply.believedMillis() * NANOS_PER_MILLI;
    if (held.heard(session.id(), reply.generation(), sentNanos, until)
        && cleaning.compareAndSet(false, true)) {
      background.execute(() -> clean(session.id(), reply.generation()));
    }
  }

  /** Without it the session only stops writing behind further from a limit. */
  private void declareBounded(MetaSession session) {
    var _ =
        CompletableFuture.completedFuture(new Mutation.SetSessionMode(SessionMode.BOUNDED_CREATES))
            .thenCompose(session::submit) // which throws if the session has just ended
            .exceptionally(
                failure -> {
                  LOG.debug("the session's mode is not set, will try again", failure);
                  bounded.compareAndSet(session, null);
                  return Outcome.refused(Errno.EIO);
                });
  }

  private void setClock(@Nullable Timestamp leaders, long sentNanos) {
    if (leaders == null) {
      return;
    }
    Duration before = clock.ahead();
    clock.heard(leaders, sentNanos);
    Duration ahead = clock.ahead();
    if (ahead.minus(before).abs().compareTo(CLOCK_STEP_TOLD) > 0) {
      LOG.warn(
          "the leader's clock is {} ms {} this machine's; files get the leader's time",
          ahead.abs().toMillis(),
          ahead.isNegative() ? "behind" : "ahead of");
    }
  }

  /** A generation has begun. */
  private void clean(SessionId session, Generation generation) {
    try {
      frontEnd.forgetContent();
      held.cleaned(session, generation);
      // Others may wait until this session has said that it is in.
      next(HeldLeases.FRONT_END_NANOS + 1);
    } finally {
      cleaning.set(false); // the next sign of life tries again if it has failed
    }
  }

  private void failed(HostPort leader, RuntimeException failure) {
    LOG.debug("no answer about leases from {}: {}", leader, failure.getMessage());
    metadata.failed(leader, failure);
    next(RETRY_NANOS);
  }
}
