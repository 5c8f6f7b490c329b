package io.distfs.client.lease;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.client.clock.ClientClock;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.Lease;
import io.distfs.shared.message.LeasedKeepAlive;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.runtime.Scheduler;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Which inodes this client may change before the servers hear of it, and which it has. Thread-safe;
 * asks nobody.
 *
 * <pre>
 *   an outcome brings it, or        recall            buffers are          all is
 *   the inode is made ahead --> HELD -----> STOPPED --- empty ---> CLOSED -- committed --> gone
 *                                +------------- not changed for a while -----------------^
 * </pre>
 *
 * <p>Every leader asks this client about an inode until it says that it is over with the command
 * that touched it last; that number is what is kept of each. So a lease outlives its leader.
 */
public final class WriteLeases {
  /** Without a change for so long a lease is given up: somebody may want to look. */
  private static final long IDLE_NANOS = 3_000_000_000L;

  /**
   * The same in a burst. To get a lease back waits for all that is dirty, and long jobs come back
   * to what they began with: git to its index, tar to its directories.
   */
  private static final long BURST_IDLE_NANOS = 10_000_000_000L;

  private static final long NOT_ANSWERED = Long.MAX_VALUE;
  private static final int PLACES = 1 << 12;

  private final HeldLeases reads;
  private final ClientClock clock;
  private final RememberedCommands commands = new RememberedCommands();
  private final QuotaCredit credit;
  private final ReentrantLock lock = Scheduler.current().newLock();

  @GuardedBy("lock")
  private final Map<InodeId, Held> held = new HashMap<>();

  /** Changes under way that wait for the servers: until they have answered none goes ahead. */
  @GuardedBy("lock")
  private final Counts<InodeId> waited = new Counts<>();

  /** Changes that went ahead, and have no outcome yet. */
  @GuardedBy("lock")
  private final Counts<InodeId> dirty = new Counts<>();

  @GuardedBy("lock")
  private final Counts<Name> dirtyNames = new Counts<>();

  /** When dirty changes last got their outcomes, by the inodes' hash. */
  @GuardedBy("lock")
  private final long[] settledNanos = new long[PLACES];

  /** When leases were last taken back: answers from before it bring none. */
  @GuardedBy("lock")
  private final ReleaseTimes recalled;

  @GuardedBy("lock")
  private int dirtyChanges;

  @GuardedBy("lock")
  private long burstUntilNanos;

  /** The command that has ended the last credit. A late outcome from before it brings no lease. */
  @GuardedBy("lock")
  private long creditEndSequence;

  private volatile boolean room;
  private volatile boolean inlineFull;

  private volatile Set<LeasedKeepAlive.Hint> hints = Set.of();

  private enum State {
    HELD,
    STOPPED,
    CLOSED
  }

  /** One lease. A later one of the same inode is another, which an old recall does not concern. */
  static final class Held {
    final InodeId inode;

    /** Until then the kernel of another mount may believe a name of it. */
    private final long namedUntilNanos;

    private final long grantedNanos;
    private State state = State.HELD;
    private long sequence;
    private long changedNanos;

    private Held(InodeId inode, long sequence, long nowNanos, long namedNanos) {
      this.inode = inode;
      this.sequence = sequence;
      this.grantedNanos = nowNanos;
      this.changedNanos = nowNanos;
      this.namedUntilNanos = nowNanos + namedNanos;
    }
  }

  /** When a lease came, and when something was last changed under it. */
  record Use(long firstNanos, long lastNanos) {}

  /** None yet; they count while leases to read do. */
  public WriteLeases(HeldLeases reads, ClientClock clock) {
    this.reads = reads;
    this.clock = clock;
    this.credit = new QuotaCredit(clock);
    this.burstUntilNanos = clock.nanos();
    this.recalled = new ReleaseTimes(clock.nanos());
    Arrays.fill(settledNanos, clock.nanos());
  }

  /** Whether so many changes are dirty that what has to come behind would take several commits. */
  public static boolean isBurst(int changeCount) {
    return changeCount > Mutation.Together.PARTS_MAX;
  }

  /** While this is locked, which is to be brief, no lease comes or goes and no change ends. */
  public Lock lock() {
    return lock;
  }

  /** What limits write-behind near a quota. */
  public QuotaCredit credit() {
    return credit;
  }

  /** The session's mode has changed with this command. */
  void modeChanged(long sequence) {
    lock.lock();
    try {
      if (credit.state() == QuotaCredit.State.SPENT) {
        creditEndSequence = Math.max(creditEndSequence, sequence);
      }
    } finally {
      lock.unlock();
    }
  }

  RememberedCommands commands() {
    return commands;
  }

  /** Whether others count on being told before anything changes. */
  public boolean areRequired() {
    return reads.isByLease();
  }

  /** Whether no leader was heard for so long that none counts. */
  public boolean areSuspended() {
    return reads.believedNanos() == 0;
  }

  /** Whether they are those of this session. */
  public boolean areOf(SessionId session) {
    return session.equals(reads.session());
  }

  /** Whether the servers have said last that they have room for changes they cannot refuse. */
  public boolean haveRoom() {
    return room;
  }

  /** Whether that room is only for blocks: dirty inline data would be accepted beyond its cap. */
  public boolean isInlineFull() {
    return inlineFull;
  }

  void room(boolean isThere, boolean isInlineFull) {
    inlineFull = isInlineFull;
    room = isThere;
  }

  /** Whether what was asked for then is true until a lease is taken back. */
  public boolean isKnown(InodeId inode, long askedNanos) {
    return reads.isByLease() && reads.holds(inode, askedNanos);
  }

  /** Whether a change of an inode may be acknowledged that is not committed. */
  public boolean isHeld(InodeId inode) {
    lock.lock();
    try {
      Held known = held.get(inode);
      return known != null && known.state == State.HELD && !areSuspended();
    } finally {
      lock.unlock();
    }
  }

  /** As {@link #isHeld}, and it is known what the change will meet. */
  public boolean mayChange(InodeId inode) {
    lock.lock();
    try {
      return isHeld(inode) && !waited.has(inode);
    } finally {
      lock.unlock();
    }
  }

  /** As {@link #mayChange} where the inode loses a name. */
  public boolean mayTakeName(InodeId inode) {
    lock.lock();
    try {
      Held known = held.get(inode);
      return known != null && clock.nanos() - known.namedUntilNanos >= 0 && mayChange(inode);
    } finally {
      lock.unlock();
    }
  }

  /** Whether what lies in a buffer may still join the dirty changes. */
  public boolean mayFlush(InodeId inode) {
    lock.lock();
    try {
      Held known = held.get(inode);
      return known != null && known.state != State.CLOSED && !waited.has(inode);
    } finally {
      lock.unlock();
    }
  }

  /** Whether something of an inode may have been acknowledged that lies in a buffer. */
  public boolean has(InodeId inode) {
    lock.lock();
    try {
      return held.containsKey(inode);
    } finally {
      lock.unlock();
    }
  }

  /** Whether a change of an inode is waited for. */
  boolean isWaited(InodeId inode) {
    lock.lock();
    try {
      return waited.has(inode);
    } finally {
      lock.unlock();
    }
  }

  /** Null without a lease. */
  @Nullable Use use(InodeId inode) {
    lock.lock();
    try {
      Held known = held.get(inode);
      return known == null ? null : new Use(known.grantedNanos, known.changedNanos);
    } finally {
      lock.unlock();
    }
  }

  /** As {@link #isHeld} for all the time since then. */
  boolean isHeldSince(InodeId inode, long sinceNanos) {
    Use use = isHeld(inode) ? use(inode) : null;
    return use != null && sinceNanos - use.firstNanos >= 0;
  }

  /** An inode was made ahead: nobody else knows it. */
  public void born(InodeId inode) {
    lock.lock();
    try {
      reads.born(inode);
      held.put(inode, new Held(inode, NOT_ANSWERED, clock.nanos(), 0));
    } finally {
      lock.unlock();
    }
  }

  /** A change has gone ahead; ends with {@link #settled}. */
  public void dirtied(List<InodeId> inodes, List<Name> names) {
    lock.lock();
    try {
      dirty.add(inodes, 1);
      dirtyNames.add(names, 1);
      long now = clock.nanos();
      for (InodeId inode : inodes) {
        Objects.requireNonNull(held.get(inode), "changed without a lease").changedNanos = now;
      }
      if (isBurst(++dirtyChanges)) {
        burstUntilNanos = now + IDLE_NANOS;
      }
    } finally {
      lock.unlock();
    }
  }

  /** A change that went ahead has its outcome. */
  public void settled(List<InodeId> inodes, List<Name> names) {
    lock.lock();
    try {
      dirtyChanges--;
      dirty.add(inodes, -1);
      dirtyNames.add(names, -1);
      long now = clock.nanos();
      for (InodeId inode : inodes) {
        settledNanos[place(inode)] = now;
      }
    } finally {
      lock.unlock();
    }
  }

  /** Whether one of these was changed ahead, and the servers may not have heard of it. */
  public boolean isAhead(Collection<InodeId> inodes) {
    lock.lock();
    try {
      return dirty.hasAny(inodes);
    } finally {
      lock.unlock();
    }
  }

  /** Whether a change of one of these may have been committed after a query that was sent then. */
  boolean hasSettledSince(Collection<InodeId> inodes, long askedNanos) {
    lock.lock();
    try {
      for (InodeId inode : inodes) {
        if (settledNanos[place(inode)] - askedNanos > 0) {
          return true;
        }
      }
      return false;
    } finally {
      lock.unlock();
    }
  }

  /** As {@link #isAhead(Collection)} of one name, and of its directory being there at all. */
  boolean isAhead(Name name) {
    lock.lock();
    try {
      Held directory = held.get(name.directory());
      return dirtyNames.has(name) || (directory != null && directory.sequence == NOT_ANSWERED);
    } finally {
      lock.unlock();
    }
  }

  /** Internal: whether an uncommitted change has added, replaced or removed this entry. */
  public boolean isDirty(Name name) {
    lock.lock();
    try {
      return dirtyNames.has(name);
    } finally {
      lock.unlock();
    }
  }

  /** A change begins that is waited for; ends with {@link #endWaited}. */
  public void beginWaited(List<InodeId> inodes) {
    lock.lock();
    try {
      waited.add(inodes, 1);
    } finally {
      lock.unlock();
    }
  }

  /** Its caller knows what became of it; if not, nothing can be foreseen of these any more. */
  public void endWaited(List<InodeId> inodes, boolean isKnown) {
    lock.lock();
    try {
      waited.add(inodes, -1);
      if (!isKnown) {
        close(stop(inodes));
      }
    } finally {
      lock.unlock();
    }
  }

  /**
   * An outcome has brought leases. Of what it changed while nobody waited any more, too little is
   * known here.
   *
   * @param isUnchanged whether an inode has nothing new: it was only claimed, or is new altogether
   */
  void granted(
      long sequence, Collection<Lease> given, Predicate<InodeId> isUnchanged, long askedNanos) {
    lock.lock();
    try {
      for (Lease lease : given) {
        InodeId inode = lease.inode();
        if (lease.kind() == Lease.Kind.WRITE
            && sequence >= creditEndSequence
            && (waited.has(inode) || isUnchanged.test(inode))
            && askedNanos - recalled.nanos(inode) >= 0
            && isKnown(inode, askedNanos)) {
          long namedNanos = TimeUnit.MILLISECONDS.toNanos(lease.namedMillis());
          held.put(inode, new Held(inode, sequence, clock.nanos(), namedNanos));
        }
      }
    } finally {
      lock.unlock();
    }
  }

  /** Dirty changes of these inodes were committed under this number. */
  void flushed(long sequence, Collection<InodeId> touched) {
    lock.lock();
    try {
      for (InodeId inode : touched) {
        Held known = held.get(inode);
        if (known != null && (known.sequence == NOT_ANSWERED || known.sequence < sequence)) {
          known.sequence = sequence;
        }
      }
    } finally {
      lock.unlock();
    }
  }

  /** From now on no change of these is acknowledged before it is committed; their leases. */
  List<Held> stop(Collection<InodeId> inodes) {
    lock.lock();
    try {
      List<Held> stopped = new ArrayList<>();
      for (InodeId inode : inodes) {
        recalled.note(inode, clock.nanos());
        Held known = held.get(inode);
        if (known != null) {
          known.state = known.state == State.HELD ? State.STOPPED : known.state;
          stopped.add(known);
        }
      }
      return stopped;
    } finally {
      lock.unlock();
    }
  }

  /** As {@link #stop} of all, those of inodes that are being made included. */
  List<Held> stopAll() {
    lock.lock();
    try {
      return stop(held.keySet());
    } finally {
      lock.unlock();
    }
  }

  /** What comes after this under stopped leases has to pass the leader's check. */
  void close(List<Held> leases) {
    lock.lock();
    try {
      leases.forEach(lease -> lease.state = State.CLOSED);
    } finally {
      lock.unlock();
    }
  }

  /** All that was changed under closed leases is committed. */
  void giveUp(List<Held> leases) {
    lock.lock();
    try {
      for (Held lease : leases) {
        held.remove(lease.inode, lease);
      }
    } finally {
      lock.unlock();
    }
  }

  /**
   * Gives up what was not changed for long.
   *
   * @param lowestOpen all commands below it were answered
   * @param isBuffered whether something of an inode lies in a buffer
   * @return the last command that is over, with all before it
   */
  long clean(long lowestOpen, Predicate<InodeId> isBuffered) {
    lock.lock();
    try {
      long now = clock.nanos();
      long idleNanos = now - burstUntilNanos < 0 ? BURST_IDLE_NANOS : IDLE_NANOS;
      long oldest = lowestOpen;
      for (Iterator<Held> all = held.values().iterator(); all.hasNext(); ) {
        Held known = all.next();
        if (now - known.changedNanos > idleNanos
            && !dirty.has(known.inode)
            && !isBuffered.test(known.inode)) {
          all.remove();
        } else {
          oldest = Math.min(oldest, known.sequence);
        }
      }
      commands.clean(oldest - 1);
      return oldest - 1;
    } finally {
      lock.unlock();
    }
  }

  /** The session is over, and with it all that it had. */
  void end() {
    lock.lock();
    try {
      held.clear();
      commands.end();
      creditEndSequence = 0;
      credit.end();
    } finally {
      lock.unlock();
    }
  }

  private static int place(InodeId inode) {
    return (int) ((inode.value() * 0x9E3779B97F4A7C15L) >>> 52) & (PLACES - 1);
  }

  /** Whether the leader's last keep-alive reply had this hint. */
  public boolean hasHint(LeasedKeepAlive.Hint hint) {
    return hints.contains(hint);
  }

  void hints(Set<LeasedKeepAlive.Hint> given) {
    hints = given;
  }
}
