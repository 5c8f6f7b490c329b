package io.distfs.client.lease;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.client.cache.HeapShare;
import io.distfs.client.cache.Validity;
import io.distfs.client.clock.ClientClock;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.Generation;
import io.distfs.shared.message.Lease;
import io.distfs.shared.runtime.Scheduler;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The leases of this client. What it was told of an inode holds while it has a lease of it, and
 * nothing has overtaken the answer. Every answer has to pass here before anybody remembers anything
 * of it. Thread-safe; asks nobody.
 *
 * <pre>
 *   NONE -- wanted --> SUSPENDED -- the leader has heard the session --> LEASED
 *                          ^                                           |
 *                          +------- silence, or the session is over ---+
 * </pre>
 *
 * <p>NONE is the mode of the library's path and inode APIs, which cache for a fixed time. While
 * suspended, nothing is cached.
 *
 * <p>An answer that brings no lease of an inode ends the one there was: something has changed
 * there, or is about to. Whoever asks first then gets the next one. So all that was asked for since
 * a lease was last given up, and while there is one, is true.
 */
public final class HeldLeases implements Validity {
  private static final int LEASE_BYTES = 88;

  /** Filling the table takes this many epochs, and an eviction frees the room for one. */
  private static final int EPOCHS = 8;

  /** So long a front end may believe by itself what it was told under a lease, or a bit more. */
  static final long FRONT_END_NANOS = 600_000_000L;

  private static final long FRONT_END_SLACK_NANOS = 100_000_000L;

  private final ClientClock clock;
  private final Validity otherwise;
  private final ReentrantLock lock = Scheduler.current().newLock();

  private final Map<InodeId, ReadLease> leases = new ConcurrentHashMap<>();

  /** Beyond it the least recently used are evicted. */
  private final long leasesMax;

  @GuardedBy("lock")
  private long grants;

  /** A coarse clock, so that readers record a use without a lock and seldom write. */
  private volatile int epoch;

  private static final class ReadLease {
    /** Responses to queries sent since then are valid. */
    final long sinceNanos;

    volatile int usedEpoch;

    ReadLease(long sinceNanos, int usedEpoch) {
      this.sinceNanos = sinceNanos;
      this.usedEpoch = usedEpoch;
    }
  }

  @GuardedBy("lock")
  private final ReleaseTimes released;

  /** Evicted leases that the leader still counts. */
  @GuardedBy("lock")
  private final Queue<InodeId> evicted = new ArrayDeque<>();

  /** What there is while the servers speak of leases; null if they do not. */
  private volatile @Nullable Term term;

  /** When an outcome came that is not of the term's leader, unless that was the leader after it. */
  @GuardedBy("lock")
  private @Nullable Long strayNanos;

  /**
   * The time in which leases of one generation count.
   *
   * @param sinceNanos when the client heard of it: what was asked for before does not count
   * @param untilBootNanos so long everything may be believed, unless the leader is heard again
   * @param isClean whether the front end has forgotten the content it had before
   */
  private record Term(
      @Nullable SessionId session,
      Generation generation,
      long sinceNanos,
      long untilBootNanos,
      boolean isClean) {}

  /**
   * None yet.
   *
   * @param otherwise what holds while there are no leases
   */
  public HeldLeases(ClientClock clock, Validity otherwise) {
    this(clock, otherwise, HeapShare.LEASES.bytes() / LEASE_BYTES);
  }

  HeldLeases(ClientClock clock, Validity otherwise, long leasesMax) {
    this.leasesMax = leasesMax;
    this.clock = clock;
    this.otherwise = otherwise;
    this.released = new ReleaseTimes(clock.nanos());
  }

  @Override
  public boolean holds(InodeId inode, long askedNanos) {
    Term now = term;
    return now == null ? otherwise.holds(inode, askedNanos) : isLeased(now, inode, askedNanos);
  }

  private boolean isLeased(Term now, InodeId inode, long askedNanos) {
    ReadLease lease = leases.get(inode);
    if (lease != null && lease.usedEpoch != epoch) {
      lease.usedEpoch = epoch;
    }
    return lease != null
        && askedNanos - lease.sinceNanos >= 0
        && askedNanos - now.sinceNanos >= 0
        && clock.bootNanos() - now.untilBootNanos < 0;
  }

  /**
   * For how long a front end may answer by itself with what is leased, if nobody tells it to forget
   * that; 0 if there are no leases. Never for so long that a new generation has to wait for it.
   */
  public long believedNanos() {
    Term now = term;
    long left = now == null ? 0 : Math.max(0, now.untilBootNanos - clock.bootNanos());
    return Math.min(left, FRONT_END_NANOS - FRONT_END_SLACK_NANOS);
  }

  /** What holds of open files: while there are no leases, all until the next open or lock. */
  public Validity ofOpenFiles() {
    return (inode, askedNanos) -> !isByLease() || holds(inode, askedNanos);
  }

  /** Whether the servers speak of leases, or are expected to. */
  @Override
  public boolean isByLease() {
    return term != null;
  }

  /** The session that has them, or null. */
  @Nullable SessionId session() {
    Term now = term;
    return now == null ? null : now.session;
  }

  /** The generation in which the session is, once its front end has forgotten what was before. */
  Generation entered(SessionId session) {
    Term now = term;
    return now == null
            || !session.equals(now.session)
            || !now.isClean
            || clock.nanos() - now.sinceNanos <= FRONT_END_NANOS
        ? Generation.NONE
        : now.generation;
  }

  /**
   * The generation whose leader knows all that this client may have seen happen, or {@link
   * Generation#NONE}. No later leader lets changes of others in while these leases count; the own
   * ones it does.
   */
  Generation sureOf() {
    lock.lock(); // the sign of life that ends a doubt may end the term too
    try {
      Term now = term;
      return now == null || strayNanos != null || clock.bootNanos() - now.untilBootNanos >= 0
          ? Generation.NONE
          : now.generation;
    } finally {
      lock.unlock();
    }
  }

  /** An outcome has come, and nobody has read it yet. */
  void outcomeIn(Generation generation) {
    lock.lock();
    try {
      Term now = term;
      if (now == null || generation.equals(Generation.NONE) || !generation.equals(now.generation)) {
        strayNanos = clock.nanos();
      }
    } finally {
      lock.unlock();
    }
  }

  /**
   * The leader has answered a sign of life.
   *
   * @param sentNanos when that was sent
   * @param untilBootNanos when the leases expire, by {@link ClientClock#bootNanos}
   * @return whether the front end has yet to forget the content it had before this generation
   */
  boolean heard(SessionId session, Generation generation, long sentNanos, long untilBootNanos) {
    lock.lock();
    try {
      Term before = term;
      if (strayNanos != null && sentNanos - strayNanos > 0) {
        strayNanos = null; // who led then is this term's leader, or begins a new one below
      }
      if (before == null
          || !session.equals(before.session)
          || generation.compareTo(before.generation) > 0) {
        leases.clear();
        term = new Term(session, generation, clock.nanos(), untilBootNanos, false);
        return true;
      } else if (generation.equals(before.generation)
          && untilBootNanos - before.untilBootNanos > 0) {
        term = new Term(session, generation, before.sinceNanos, untilBootNanos, before.isClean);
      }
      return !before.isClean;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Gives all leases up if the leader was not heard for as long as they may be believed; they count
   * again when it is.
   *
   * @return whether it did so now: the front end is to forget the content it has
   */
  boolean lapsed() {
    lock.lock();
    try {
      Term now = term;
      if (now == null
          || now.generation.equals(Generation.NONE)
          || clock.bootNanos() - now.untilBootNanos < 0) {
        return false;
      }
      leases.clear();
      term = new Term(now.session, Generation.NONE, clock.nanos(), now.untilBootNanos, false);
      return true;
    } finally {
      lock.unlock();
    }
  }

  /** The front end has no content any more that it had when this generation began. */
  void cleaned(SessionId session, Generation generation) {
    lock.lock();
    try {
      Term now = term;
      if (now != null && session.equals(now.session) && now.generation.equals(generation)) {
        term = new Term(session, generation, now.sinceNanos, now.untilBootNanos, true);
      }
    } finally {
      lock.unlock();
    }
  }

  /** There is no session that has leases, and nothing is believed until there is one. */
  void suspend() {
    lock.lock();
    try {
      leases.clear();
      term = new Term(null, Generation.NONE, clock.nanos(), clock.bootNanos(), false);
    } finally {
      lock.unlock();
    }
  }

  /**
   * An answer has come, and nobody has read it yet.
   *
   * @param told all inodes that it tells something of
   * @param askedNanos when the question was sent
   */
  void answered(
      Generation generation, Collection<Lease> given, Collection<InodeId> told, long askedNanos) {
    Set<InodeId> bare = new HashSet<>(told);
    lock.lock();
    try {
      Term now = term;
      for (Lease lease : given) {
        InodeId inode = lease.inode();
        ReadLease before = leases.get(inode);
        long since = before == null ? released.nanos(inode) : before.sinceNanos;
        if (now != null
            && generation.equals(now.generation)
            && askedNanos - now.sinceNanos >= 0
            && askedNanos - since >= 0) {
          grant(inode, since);
          bare.remove(inode);
        }
      }
      bare.forEach(this::giveUp);
      makeRoom();
    } finally {
      lock.unlock();
    }
  }

  /** An inode was made here, and nobody else can know it yet. */
  void born(InodeId inode) {
    lock.lock();
    try {
      Term now = term;
      if (now != null) {
        makeRoom();
        grant(inode, now.sinceNanos);
      }
    } finally {
      lock.unlock();
    }
  }

  /** The leader wants a lease back, or what it covers was changed in a way not known here. */
  void drop(InodeId inode) {
    lock.lock();
    try {
      giveUp(inode);
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private void giveUp(InodeId inode) {
    released.note(inode, clock.nanos());
    leases.remove(inode);
  }

  @GuardedBy("lock")
  private void grant(InodeId inode, long sinceNanos) {
    if (leases.put(inode, new ReadLease(sinceNanos, epoch)) == null) {
      epoch = (int) (++grants * EPOCHS / leasesMax);
    }
  }

  @GuardedBy("lock")
  private void makeRoom() {
    if (leases.size() <= leasesMax) {
      return;
    }
    long kept = leasesMax - leasesMax / EPOCHS;
    for (int age = EPOCHS; age >= 0; age--) {
      for (Map.Entry<InodeId, ReadLease> lease : leases.entrySet()) {
        if (leases.size() <= kept) {
          return;
        }
        if (epoch - lease.getValue().usedEpoch >= age) {
          giveUp(lease.getKey());
          queueEvicted(lease.getKey());
        }
      }
    }
  }

  /** Queues an eviction for its report. If the queue is full, the leader keeps the lease. */
  void queueEvicted(InodeId inode) {
    lock.lock();
    try {
      if (evicted.size() < leasesMax) {
        evicted.add(inode);
      }
    } finally {
      lock.unlock();
    }
  }

  /** Removes the oldest evictions from the queue, and returns those not granted again since. */
  List<InodeId> takeEvicted(int countMax) {
    lock.lock();
    try {
      List<InodeId> taken = new ArrayList<>();
      while (taken.size() < countMax && !evicted.isEmpty()) {
        InodeId inode = evicted.remove();
        if (!leases.containsKey(inode)) {
          taken.add(inode);
        }
      }
      return taken;
    } finally {
      lock.unlock();
    }
  }
}
