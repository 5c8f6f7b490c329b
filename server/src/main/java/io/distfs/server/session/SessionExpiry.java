package io.distfs.server.session;

import io.distfs.rules.query.LockReader;
import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.MetaStore;
import io.distfs.rules.row.SessionIdentity;
import io.distfs.rules.row.SessionTerm;
import io.distfs.server.lease.LeaseTimes;
import io.distfs.server.lease.Leases;
import io.distfs.server.metadata.MetadataContext;
import io.distfs.server.metadata.MetadataState;
import io.distfs.server.metadata.SystemCommands;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.FileLock;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.DelegationChange;
import io.distfs.shared.message.FeatureLevel;
import io.distfs.shared.message.HeldLock;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Expires sessions lazily, as Linux nfsd does. After the timeout a mount's session is only marked
 * stale. It ends when another session needs one of its write leases or locks, or by {@link
 * StaleLimits}. A session without leases ends at the timeout, because its client has given it up by
 * then. Thread-safe; {@link #run} is for one thread.
 */
public final class SessionExpiry {
  private static final Logger LOG = LoggerFactory.getLogger(SessionExpiry.class);

  /** Time for a client to report its open orphans under the session that replaces its lost one. */
  private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** Read-only sessions get that time only this often: a key could abandon one every second. */
  private static final long READ_ONLY_REPORT_PERIOD_NANOS = 4 * REPORT_NANOS;

  /**
   * Rounds further apart than this, and than a sixth of a session, show that a server stood still.
   */
  private static final long LATE_NANOS_MIN = TimeUnit.SECONDS.toNanos(2);

  private final BooleanSupplier isLeader;
  private final MetadataState state;
  private final LongSupplier nanoClock;
  private final Supplier<Timestamp> clock;
  private final long configuredTimeoutNanos;
  private final long lapseNanos;
  private final SessionWatch watch;
  private final Leases leases;
  private final SystemCommands commands;
  private final ReadOnlySessions readOnly;
  private final OrphanDeadlines deadlines;
  private final AtomicInteger undecided = new AtomicInteger();
  private volatile long leadsSinceNanos;
  private volatile long expiredNanos;

  /** What it works with. */
  public record Parts(
      SessionWatch watch,
      Leases leases,
      SystemCommands commands,
      ReadOnlySessions readOnly,
      OrphanPositions positions) {}

  public SessionExpiry(MetadataContext context, Parts parts) {
    this.readOnly = parts.readOnly();
    this.deadlines = new OrphanDeadlines(parts.positions()::of);
    this.isLeader = context.raft()::isLeader;
    this.state = context.state();
    this.nanoClock = context.nanoClock();
    this.clock = context.clock();
    this.configuredTimeoutNanos = context.session().toNanos();
    this.lapseNanos = LeaseTimes.of(context.session()).expiryNanos();
    this.watch = parts.watch();
    this.leases = parts.leases();
    this.commands = parts.commands();
    this.leadsSinceNanos = nanoClock.getAsLong();
    this.expiredNanos = leadsSinceNanos;
  }

  /** This server has become the leader. */
  public void restart() {
    readOnly.refresh();
    deadlines.clear();
    leadsSinceNanos = nanoClock.getAsLong();
    expiredNanos = leadsSinceNanos; // the previous leader may just have ended a session
    try (MetaStore.Snapshot snapshot = state.snapshot()) {
      StateFacts facts = new StateFacts(snapshot);
      watch.restart(facts.staleSessions().keySet());
      facts.sessions().stream()
          .map(SessionIdentity::session)
          .filter(facts::hasExpiredLeases)
          .forEach(session -> watch.backdate(session, leadsSinceNanos - timeoutNanos() / 2));
    }
  }

  /** Whether orphans may be freed: not right after a session that may have held some has ended. */
  public boolean allowsCollection() {
    return nanoClock.getAsLong() - expiredNanos >= REPORT_NANOS;
  }

  /** One round, about twice a second on every server; only the leader ends sessions. */
  public void run(Predicate<MetaStore.Snapshot> spaceIsShort) {
    long now = nanoClock.getAsLong();
    long timeoutNanos = timeoutNanos();
    watch.round(now, Math.max(LATE_NANOS_MIN, timeoutNanos / 6));
    if (isLeader.getAsBoolean()) {
      expire(now, timeoutNanos, spaceIsShort);
    }
  }

  private long timeoutNanos() {
    SessionTerm agreed = state.sessionTerm();
    return agreed == null
        ? configuredTimeoutNanos
        : TimeUnit.MILLISECONDS.toNanos(agreed.kept(clock.get()));
  }

  /** One round on the leader; skipped while a command of the previous one is undecided. */
  private void expire(
      long nowNanos, long timeoutNanos, Predicate<MetaStore.Snapshot> spaceIsShort) {
    readOnly.refresh();
    Set<SessionId> contended = leases.takeContended();
    if (contended == null || undecided.get() > 0) {
      return;
    }
    try (MetaStore.Snapshot snapshot = state.snapshot()) {
      StateFacts facts = new StateFacts(snapshot);
      Map<SessionId, Timestamp> stale = facts.staleSessions();
      watch.retainStale(stale.keySet());
      Set<SessionId> alive =
          facts.sessions().stream().map(SessionIdentity::session).collect(Collectors.toSet());
      watch.evicted().stream() // before the watch drops the sessions that have ended
          .filter(facts::hasTombstone)
          .forEach(session -> propose(new Mutation.ExpireSession(session, true), () -> {}));
      List<SessionId> overdue = watch.overdue(alive, nowNanos, timeoutNanos);
      watch.revoked().forEach(this::proposeExpiry); // abandoned, or the first attempt failed
      contended.forEach(this::endWriter);
      readOnly.surplus().forEach(session -> end(session, "read-only sessions are running short"));
      deadlines
          .overdue(readOnly.all(), snapshot, spaceIsShort.test(snapshot), nowNanos, timeoutNanos)
          .forEach(this::evictReader);
      Set<SessionId> evicted = watch.evicted();
      evicted.forEach(session -> end(session, "it was evicted"));
      for (SessionId session : overdue) {
        boolean canResume =
            facts.takesLeases(session)
                || facts.hasExpiredLeases(session)
                || stale.containsKey(session);
        if (!canResume) {
          end(session, "no keep-alive for " + TimeUnit.NANOSECONDS.toSeconds(timeoutNanos) + " s");
        } else if (!contended.contains(session) && !evicted.contains(session)) {
          markStale(session, timeoutNanos);
        }
      }

      long silentNanosMin = Math.max(timeoutNanos / 2, lapseNanos);
      alive.stream()
          .filter(session -> watch.silentNanos(session, nowNanos) > silentNanosMin)
          .filter(facts::takesLeases)
          .forEach(session -> watch.beginLeaseExpiry(session, nowNanos, silentNanosMin));
      watch.expiring().forEach(this::expireLeases);
      // A stale mount may have been waiting for the servers to come back.
      if (!stale.isEmpty() && nowNanos - leadsSinceNanos > timeoutNanos) {
        StaleLimits.exceeded(stale, clock.get(), alive.size(), spaceIsShort.test(snapshot))
            .forEach(this::end);
      }
    }
  }

  /** Ends the stale sessions whose write leases a request waits for, ahead of the next round. */
  public void endStaleWriters() {
    List<SessionId> writers = watch.hasStale() ? leases.contended(watch::isStale) : List.of();
    if (writers.isEmpty()) {
      return;
    }
    try (MetaStore.Snapshot snapshot = state.snapshot()) {
      // A command that was in flight may have cleared a mark since the last round.
      Set<SessionId> marked = new StateFacts(snapshot).staleSessions().keySet();
      writers.stream().filter(marked::contains).forEach(this::endWriter);
    }
  }

  private void endWriter(SessionId session) {
    end(session, "another client needs one of its write leases");
  }

  /**
   * Ends the stale sessions that hold conflicting locks, unless an active session would deny the
   * lock anyway. Commands submitted after this call are applied after the expiry.
   *
   * @return whether sessions are ending
   */
  public boolean endLockHolders(SessionId by, InodeId inode, FileLock wanted) {
    List<SessionId> ending = watch.revoked();
    if (!watch.hasStale() && ending.isEmpty()) {
      return false;
    }
    List<SessionId> holders;
    try (MetaStore.Snapshot snapshot = state.snapshot()) {
      holders =
          LockReader.held(snapshot, inode).stream()
              .filter(held -> LockReader.inTheWay(held, by, wanted))
              .map(HeldLock::session)
              .distinct()
              .toList();
    }
    if (holders.isEmpty()
        || holders.contains(by)
        || !holders.stream().allMatch(holder -> watch.isStale(holder) || ending.contains(holder))) {
      return false;
    }
    holders.forEach(holder -> end(holder, "session " + by + " needs its lock on inode " + inode));
    return true;
  }

  /** Ends the sessions that report locks lost to a revocation; their mounts have abandoned them. */
  public void applied(List<Command> applied, List<Outcome> outcomes) {
    for (int i = 0; i < applied.size(); i++) {
      if (applied.get(i).mutation() instanceof Mutation.Delegation(DelegationChange.Surrender lost)
          && lost.hadLocks()
          && outcomes.get(i).errno() == Errno.OK
          && isLeader.getAsBoolean()) {
        LOG.info("ending session {}: it has lost locks on inode {}", lost.session(), lost.inode());
        watch.abandoned(lost.session());
      } else if (applied.get(i).mutation() instanceof Mutation.AdoptSession
          && outcomes.get(i).errno() == Errno.OK) {
        expiredNanos = nanoClock.getAsLong(); // it may have ended a session that held orphans
      }
    }
  }

  private void evictReader(SessionId session) {
    if (watch.evict(session)) {
      LOG.warn("evicting read-only session {}: it keeps removed files from being freed", session);
    }
  }

  private void expireLeases(SessionId session) {
    propose(new Mutation.ExpireLeases(session), () -> watch.endLeaseExpiry(session));
  }

  private void markStale(SessionId session, long timeoutNanos) {
    LOG.info(
        "session {} is stale: no keep-alive for {} s; it keeps its locks and write leases until another client needs one",
        session,
        TimeUnit.NANOSECONDS.toSeconds(timeoutNanos));
    propose(
        new Mutation.MarkStale(session, leases.cleanSequence(session)),
        () -> watch.markedStale(session));
  }

  private void end(SessionId session, String reason) {
    if (watch.revoke(session)) {
      LOG.info("ending unresponsive session {}: {}", session, reason);
      proposeExpiry(session);
    }
  }

  private void proposeExpiry(SessionId session) {
    long now = nanoClock.getAsLong();
    boolean isEviction =
        state.level() >= FeatureLevel.SAFE_DEFAULTS && watch.evicted().contains(session);
    Mutation expire = new Mutation.ExpireSession(session, isEviction);
    if (readOnly.contains(session) && now - expiredNanos < READ_ONLY_REPORT_PERIOD_NANOS) {
      propose(expire, () -> {});
      return;
    }
    expiredNanos = now;
    propose(expire, () -> expiredNanos = nanoClock.getAsLong());
  }

  private void propose(Mutation mutation, Runnable onApplied) {
    undecided.incrementAndGet();
    var _ =
        commands
            .propose(mutation)
            .whenComplete(
                (_, failure) -> {
                  if (failure == null) {
                    onApplied.run();
                  } else {
                    LOG.debug("{} not committed, will retry: {}", mutation, failure.getMessage());
                  }
                  undecided.decrementAndGet();
                });
  }
}
