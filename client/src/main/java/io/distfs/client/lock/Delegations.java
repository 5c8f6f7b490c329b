package io.distfs.client.lock;

import io.distfs.client.clock.ClientClock;
import io.distfs.client.journal.InheritedState;
import io.distfs.client.journal.StateJournal;
import io.distfs.client.journal.StateRecord;
import io.distfs.client.meta.MetaSession;
import io.distfs.client.meta.MetadataClient;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.FileLock;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.AwaitRecall;
import io.distfs.shared.message.DelegationChange;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.runtime.Scheduler;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Routes lock requests to a {@link FileDelegation} or to the leader, and acquires and returns the
 * delegations. Not part of the supported API. Thread-safe.
 */
public final class Delegations {
  private static final Logger LOG = LoggerFactory.getLogger(Delegations.class);
  private static final long SWEEP_NANOS = 500_000_000L;

  /** A server that cannot decode the command may have been upgraded by then. */
  private static final long UNSUPPORTED_NANOS = 60_000_000_000L;

  private final MetadataClient metadata;
  private final ClientClock clock;
  private final Executor background;
  private final BooleanSupplier leased;
  private final AtomicLong lastId = new AtomicLong();

  /** Files that are locked, or were in the last seconds. */
  private final ConcurrentHashMap<Key, Entry> entries = new ConcurrentHashMap<>();

  private volatile long supportedFromNanos;
  private volatile long sweptNanos;

  private record Key(MetaSession session, InodeId inode) {}

  private static final class Entry {
    final MetaSession session;
    final FileDelegation file;
    final AtomicInteger users = new AtomicInteger();

    final ReentrantLock sending = Scheduler.current().newLock();

    /** The latest acquisition or return. Guarded by {@link #sending}. */
    CompletableFuture<Outcome> change = CompletableFuture.completedFuture(Outcome.DONE);

    Entry(Key key, long nowNanos, StateJournal journal) {
      this.session = key.session;
      this.file = new FileDelegation(session.id(), key.inode, nowNanos, journal);
    }
  }

  /**
   * None yet.
   *
   * @param leased whether this client's leases are valid now; its session is not stale then
   */
  public Delegations(
      MetadataClient metadata, ClientClock clock, Executor background, BooleanSupplier leased) {
    this.metadata = metadata;
    this.clock = clock;
    this.background = background;
    this.leased = leased;
    this.sweptNanos = clock.nanos();
    this.supportedFromNanos = sweptNanos;
  }

  /** Starts to return a predecessor's delegations, with their locks. */
  void inherit(InheritedState left) {
    lastId.set(left.firstNumber());
    MetaSession session = metadata.sessionIfAlive();
    for (StateRecord.Delegation held : left.all(StateRecord.Delegation.class)) {
      if (session != null && session.id().equals(held.session())) {
        var _ =
            using(
                new Key(session, held.end().inode()),
                entry -> {
                  entry.file.inherit(held.end());
                  return change(entry, entry.file::beginReturn);
                });
      } else {
        metadata.journal().remove(held.key());
      }
    }
  }

  /** One that stayed without a daemon would be revoked, which ends the session. */
  boolean returnAll() {
    boolean isDone = true;
    for (Entry entry : entries.values()) {
      if (entry.session.alive() && entry.file.isDelegated()) {
        var _ = change(entry, entry.file::beginReturn);
        isDone = false;
      }
    }
    return isDone;
  }

  private @Nullable Entry dispose(Key key) {
    metadata.journal().remove(StateRecord.Delegation.key(key.session.id(), key.inode));
    return null;
  }

  /** Decides a lock or an unlock in memory if possible, and otherwise by {@code send}. */
  Outcome set(MetaSession session, InodeId inode, FileLock request, Supplier<Outcome> send) {
    return using(
        new Key(session, inode),
        entry -> {
          acquireIfDue(entry, request);
          Outcome local = entry.file.decide(request, isLeased(session));
          if (local != null) {
            return local;
          }
          return atLeader(
              entry,
              () -> {
                Outcome outcome = send.get();
                entry.file.decided(request, outcome);
                return outcome;
              });
        });
  }

  /** As {@link #set}, for F_GETLK. */
  Answer find(MetaSession session, InodeId inode, FileLock wanted, Supplier<Answer> send) {
    return using(
        new Key(session, inode),
        entry -> {
          Answer local = entry.file.find(wanted, isLeased(session));
          return local != null ? local : atLeader(entry, send);
        });
  }

  /** Runs a call while the leader has all locks of the inode, as waits need it. */
  <T> T atLeader(MetaSession session, InodeId inode, Supplier<T> call) {
    return using(
        new Key(session, inode),
        entry -> {
          entry.file.backOff(clock.nanos());
          return atLeader(entry, call);
        });
  }

  private <T> T atLeader(Entry entry, Supplier<T> call) {
    entry.file.beginAtLeader();
    try {
      while (entry.file.isDelegated() && entry.session.alive()) {
        await(change(entry, entry.file::beginReturn));
      }
      return call.get();
    } finally {
      entry.file.endAtLeader();
    }
  }

  private boolean isLeased(MetaSession session) {
    return leased.getAsBoolean() && session.alive();
  }

  private <T> T using(Key key, Function<Entry, T> call) {
    Entry entry =
        entries.compute(
            key,
            (_, known) -> {
              Entry used =
                  known == null ? new Entry(key, clock.nanos(), metadata.journal()) : known;
              used.users.incrementAndGet();
              return used;
            });
    try {
      return call.apply(entry);
    } finally {
      entry.users.decrementAndGet();
    }
  }

  private void acquireIfDue(Entry entry, FileLock request) {
    long now = clock.nanos();
    boolean allowed =
        request.mode() != FileLock.Mode.UNLOCK
            && isLeased(entry.session)
            && now - supportedFromNanos >= 0;
    CompletableFuture<Outcome> change =
        change(entry, () -> entry.file.request(lastId::incrementAndGet, allowed, now));
    if (!change.isDone()) {
      await(change);
    }
  }

  private void await(CompletableFuture<Outcome> change) {
    metadata.requireServers();
    Outcome _ = metadata.outcome(change, "lock delegation");
  }

  /** Sends the command that {@code begin} gives, if any. Returns the latest one's future. */
  private CompletableFuture<Outcome> change(
      Entry entry, Supplier<@Nullable DelegationChange> begin) {
    entry.sending.lock();
    try {
      DelegationChange change = begin.get();
      if (change != null) {
        // Without a deadline: after an unknown outcome neither side could decide locks.
        entry.change =
            CompletableFuture.completedFuture(new Mutation.Delegation(change))
                .thenComposeAsync(entry.session::submitPatiently, background)
                .exceptionally(failure -> notSent(entry.session, failure))
                .thenApply(outcome -> completed(entry, change, outcome));
      }
      return entry.change;
    } finally {
      entry.sending.unlock();
    }
  }

  private Outcome notSent(MetaSession session, Throwable failure) {
    LOG.debug("lock delegation not changed: {}", failure.toString());
    if (session.alive()) {
      supportedFromNanos = clock.nanos() + UNSUPPORTED_NANOS;
    }
    return Outcome.refused(Errno.EIO);
  }

  private Outcome completed(Entry entry, DelegationChange change, Outcome outcome) {
    boolean applied = outcome.errno() == Errno.OK;
    entry.file.completed(change, applied, clock.nanos());
    if (!applied && change instanceof DelegationChange.Return && entry.session.alive()) {
      throw new FsException(outcome.errno(), "cannot return the locks of inode " + change.inode());
    }
    return outcome;
  }

  /** Handles a recall or a revocation; the leader repeats it as needed. Does not block. */
  public void recalled(SessionId holder, AwaitRecall.Recall recall) {
    MetaSession session = metadata.sessionIfAlive();
    if (session == null || !session.id().equals(holder)) {
      return;
    }
    Entry entry = entries.get(new Key(session, recall.inode()));
    if (recall.kind() == AwaitRecall.Kind.SURRENDER_DELEGATION) {
      surrender(session, recall, entry != null && entry.file.revoked(recall.number()));
    } else if (entry != null) {
      entry.file.backOff(clock.nanos());
      var _ = change(entry, entry.file::beginReturn);
    }
  }

  private static void surrender(MetaSession session, AwaitRecall.Recall recall, boolean hadLocks) {
    if (hadLocks) {
      LOG.error(
          "another client took over the locks of inode {} while this mount was unresponsive",
          recall.inode());
      session.abandon();
    }
    session.sendUnnumbered(
        new Mutation.Delegation(
            new DelegationChange.Surrender(
                recall.inode(), recall.number(), session.id(), hadLocks)));
  }

  /** Returns idle delegations, and drops the entries of files without locks. Does not block. */
  public void tick(Predicate<InodeId> isLocked) {
    long now = clock.nanos();
    if (now - sweptNanos < SWEEP_NANOS) {
      return;
    }
    sweptNanos = now;
    entries.forEach(
        (key, entry) -> {
          if (!key.session.alive()) {
            entries.computeIfPresent(key, (_, _) -> dispose(key));
          } else if (entry.file.isDisposable(now) && !isLocked.test(key.inode)) {
            entries.computeIfPresent(
                key,
                (_, known) ->
                    known.users.get() == 0 && known.file.isDisposable(now) ? dispose(key) : known);
          } else if (entry.file.isIdle(now)) {
            var _ = change(entry, entry.file::beginReturn);
          }
        });
  }
}
