package io.distfs.server.lock;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.rules.lock.LockQueue;
import io.distfs.rules.lock.LockQueue.Told;
import io.distfs.rules.query.LockReader;
import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.DelegationRow;
import io.distfs.rules.row.MetaStore;
import io.distfs.server.access.ScopeChecks;
import io.distfs.server.lease.DelegationRecalls;
import io.distfs.server.metadata.Leadership;
import io.distfs.server.metadata.MetadataContext;
import io.distfs.server.metadata.MetadataState;
import io.distfs.server.metadata.ReadOnlyGuard;
import io.distfs.server.raft.RaftEngine;
import io.distfs.server.session.SessionService;
import io.distfs.server.session.SessionWatch;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.FileLock;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.AwaitLock;
import io.distfs.shared.message.AwaitLock.Verdict;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.HeldLock;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.WithdrawLock;
import io.distfs.shared.route.Call;
import io.distfs.shared.runtime.Ordered;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.wire.Empty;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets sessions wait for locks, if this server leads. What it says is a hint: the lock itself is
 * granted by a command of the session. So nothing here needs to be right, only soon: it is judged
 * from the state as applied here, after each entry that changed a lock somebody waits for.
 * Thread-safe; handlers never block.
 */
public final class LockService {
  private static final Logger LOG = LoggerFactory.getLogger(LockService.class);

  private final RaftEngine raft;
  private final MetadataState state;
  private final SessionWatch watch;
  private final SessionService sessions;
  private final DelegationRecalls delegations;
  private final ScopeChecks scopes;
  private final Executor readers;
  private final LongSupplier nanoClock;
  private final ReentrantLock lock = Scheduler.current().newLock();

  @GuardedBy("lock")
  private final LockQueue<Call<Verdict>> queue = new LockQueue<>();

  @GuardedBy("lock")
  private final Set<InodeId> unjudged = new HashSet<>();

  /** Inodes whose waiters have met a delegation; each tick demands it again. */
  @GuardedBy("lock")
  private final Set<InodeId> delegated = new HashSet<>();

  /** Whether a judge is on its way or at work. */
  private final AtomicBoolean judging = new AtomicBoolean();

  private volatile boolean idle = true;

  /** A service over these parts, which stay the caller's. */
  public LockService(
      MetadataContext context,
      SessionService sessions,
      SessionWatch watch,
      DelegationRecalls delegations,
      ScopeChecks scopes) {
    this.scopes = scopes;
    this.raft = context.raft();
    this.state = context.state();
    this.watch = watch;
    this.sessions = sessions;
    this.delegations = delegations;
    this.readers = context.readers();
    this.nanoClock = context.nanoClock();
    state.onApplied(this::applied);
    state.onLeadership(
        new Leadership() {
          @Override
          public void began(long term) {
            // Nobody waits here yet: sessions ask anew.
          }

          @Override
          public void ended() {
            redirectAll();
          }
        });
  }

  /** {@code AWAIT_LOCK}: answered when the way is free, or when the period is over. */
  public void await(AwaitLock wish, Call<Verdict> call) {
    sessions.requireOwner(call.request(), wish.session());
    ReadOnlyGuard.check(call.request(), wish);
    if (wish.lock().mode() == FileLock.Mode.UNLOCK || wish.number() < 1) {
      throw new FsException(Errno.EINVAL, "nothing to wait for: " + wish);
    }
    if (!raft.isLeader()) {
      call.redirect(raft.leader());
      return;
    }
    watch.heardIfKnown(wish.session(), nanoClock.getAsLong());
    if (!scopes.permits(call.request(), wish)) {
      call.reply(Verdict.FREE); // as for an inode that does not exist: the lock itself gets ESTALE
      return;
    }
    List<Told<Call<Verdict>>> told = new ArrayList<>();
    lock.lock();
    try {
      if (call.request().isReadOnly()
          && queue.size() >= LockQueue.WAITS_MAX / 2
          && queue.inodeOf(wish.session(), wish.number()) == null) {
        throw new FsException(Errno.ENOLCK, "the remaining lock waits are reserved for writers");
      }
      Told<Call<Verdict>> before = queue.await(wish, call, nanoClock.getAsLong());
      if (before != null) {
        told.add(before);
      }
      unjudged.add(wish.inode());
      idle = false;
    } finally {
      lock.unlock();
    }
    tell(told);
    judgeSoon();
  }

  /** {@code WITHDRAW_LOCK}. */
  public void withdraw(WithdrawLock wish, Call<Empty> call) {
    sessions.requireOwner(call.request(), wish.session());
    List<Told<Call<Verdict>>> told = new ArrayList<>();
    lock.lock();
    try {
      InodeId inode = queue.inodeOf(wish.session(), wish.number());
      Told<Call<Verdict>> waiting = queue.withdraw(wish.session(), wish.number());
      if (waiting != null) {
        told.add(waiting);
      }
      if (inode != null) {
        unjudged.add(inode);
      }
    } finally {
      lock.unlock();
    }
    tell(told);
    call.reply(Empty.MESSAGE);
    judgeSoon();
  }

  /** Ends periods and waits nobody renewed; a few times a second. */
  public void tick() {
    if (idle) {
      return;
    }
    if (!raft.isLeader()) {
      redirectAll(); // one that came in just when leadership ended
      return;
    }
    List<Told<Call<Verdict>>> told;
    lock.lock();
    try {
      told = queue.tick(nanoClock.getAsLong(), unjudged);
      for (InodeId inode : delegated) {
        noteChanged(inode);
      }
      delegated.clear();
      if (watch.hasStale()) {
        unjudged.addAll(queue.inodes()); // a holder may have become stale
      }
      idle = queue.size() == 0 && unjudged.isEmpty();
    } finally {
      lock.unlock();
    }
    tell(told);
    judgeSoon();
  }

  /** The locks that sessions are waiting for on a file. */
  public List<HeldLock> waiters(InodeId inode) {
    lock.lock();
    try {
      return queue.waiters(inode);
    } finally {
      lock.unlock();
    }
  }

  private void redirectAll() {
    List<Call<Verdict>> left;
    lock.lock();
    try {
      left = queue.clear();
      unjudged.clear();
      idle = true;
    } finally {
      lock.unlock();
    }
    left.forEach(call -> call.redirect(raft.leader()));
  }

  private void applied(List<Command> commands, List<Outcome> outcomes) {
    if (idle) {
      return;
    }
    List<Told<Call<Verdict>>> told = new ArrayList<>();
    lock.lock();
    try {
      for (int i = 0; i < commands.size(); i++) {
        boolean done = outcomes.get(i).errno() == Errno.OK;
        told.addAll(note(commands.get(i).session(), commands.get(i).mutation(), done));
      }
      if (unjudged.isEmpty()) {
        return;
      }
    } finally {
      lock.unlock();
    }
    tell(told);
    judgeSoon();
  }

  /** Which inodes are to be judged again; a denied conversion has given up a lock too. */
  @GuardedBy("lock")
  private List<Told<Call<Verdict>>> note(SessionId session, Mutation mutation, boolean done) {
    switch (mutation) {
      case Mutation.SetLock set -> {
        noteChanged(set.inode());
        return done ? queue.granted(session, set.inode(), set.lock()) : List.of();
      }
      case Mutation.UnlockOwner unlock -> noteChanged(unlock.inode());
      case Mutation.Delegation delegation -> noteChanged(delegation.change().inode());
      case Mutation.CloseSession _ -> {
        unjudged.addAll(queue.inodes());
        return queue.endSession(session);
      }
      case Mutation.ExpireSession expire -> {
        unjudged.addAll(queue.inodes());
        return queue.endSession(expire.expired());
      }
      case Mutation.AdoptSession adopt when done -> {
        unjudged.addAll(queue.inodes());
        return queue.endSession(adopt.ended());
      }
      case Mutation.CollectOrphans _ -> unjudged.addAll(queue.inodes());
      default -> {}
    }
    return List.of();
  }

  @GuardedBy("lock")
  private void noteChanged(InodeId inode) {
    if (queue.isWaitedFor(inode)) {
      unjudged.add(inode);
    }
  }

  private void judgeSoon() {
    if (!hasWork() || judging.getAndSet(true)) {
      return;
    }
    try {
      readers.execute(this::judgeAll);
    } catch (RejectedExecutionException | OutOfMemoryError e) {
      judging.set(false); // too many reads, or no thread: the next tick tries again
    }
  }

  private boolean hasWork() {
    lock.lock();
    try {
      return !unjudged.isEmpty();
    } finally {
      lock.unlock();
    }
  }

  /** One at a time, so that two who block each other are not both told of a deadlock. */
  private void judgeAll() {
    try {
      judgeOnce();
    } catch (FsException e) {
      LOG.warn("cannot process lock waiters: {}", e.getMessage());
    } finally {
      judging.set(false);
    }
    judgeSoon();
  }

  private void judgeOnce() {
    List<Told<Call<Verdict>>> told = new ArrayList<>();
    Map<InodeId, Set<HeldLock>> read = new HashMap<>();
    List<Call<Verdict>> gone = new ArrayList<>();
    Set<InodeId> inodes;
    List<SessionId> asking;
    lock.lock();
    try {
      asking = List.copyOf(queue.sessions()); // one that asks later may be newer than the snapshot
      inodes = Ordered.copyOf(unjudged);
      unjudged.clear();
      queue.beginRound();
    } finally {
      lock.unlock();
    }
    // Taken after the inodes: what changes a lock after this snapshot marks its inode again.
    try (MetaStore.Snapshot snapshot = state.snapshot()) {
      StateFacts facts = new StateFacts(snapshot);
      for (InodeId inode : inodes) {
        DelegationRow delegation = DelegationRow.of(snapshot, inode);
        if (delegation == null) {
          read.put(inode, new LinkedHashSet<>(LockReader.held(snapshot, inode)));
        } else {
          waiters(inode).forEach(waiter -> delegations.demand(waiter.session(), delegation));
        }
      }
      // A waiter is told to try a lock whose holder is stale: the attempt ends that session.
      read.values().forEach(held -> held.removeIf(one -> watch.isStale(one.session())));
      lock.lock();
      try {
        for (SessionId session : asking) {
          if (!facts.hasSession(session)) {
            queue.endSession(session).forEach(ended -> gone.add(ended.asker()));
          }
        }
        for (InodeId inode : inodes) {
          if (!read.containsKey(inode)) {
            delegated.add(inode);
            queue.forgetBlockers(inode);
          }
        }
        told.addAll(queue.judge(read, nanoClock.getAsLong()));
      } finally {
        lock.unlock();
      }
    }
    tell(told);
    gone.forEach(call -> call.fail(Errno.ESTALE, "the session has ended or expired"));
  }

  private static void tell(List<Told<Call<Verdict>>> told) {
    told.forEach(one -> one.asker().reply(one.verdict()));
  }
}
