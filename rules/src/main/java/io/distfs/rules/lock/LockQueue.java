package io.distfs.rules.lock;

import io.distfs.rules.lock.LockWait.Stage;
import io.distfs.rules.query.LockReader;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.FileLock;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.AwaitLock;
import io.distfs.shared.message.AwaitLock.Verdict;
import io.distfs.shared.message.HeldLock;
import io.distfs.shared.runtime.Ordered;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Who waits for locks, in order of arrival on each inode. Grants nothing: it says who may try. Only
 * those are let through whom neither a granted lock nor somebody let through before is in the way
 * of, so a release wakes whom it frees and nobody else. As on Linux, whoever does not wait may come
 * first all the same. Not thread-safe; no clock, no I/O.
 *
 * @param <T> the way back to who asked
 */
public final class LockQueue<T> {
  /** Most waits; beyond it ENOLCK. About 300 bytes each. */
  public static final int WAITS_MAX = 16_384;

  /** Most waits of one session; beyond it ENOLCK. */
  public static final int WAITS_SESSION_MAX = 1024;

  /** How long an answer is held back. */
  public static final long PERIOD_NANOS = 3_000_000_000L;

  /** How long a place is kept for who was answered. */
  public static final long RENEWAL_NANOS = 5_000_000_000L;

  private final Map<LockWait.Key, LockWait<T>> byKey = new HashMap<>();
  private final Map<InodeId, Map<LockWait.Key, LockWait<T>>> byInode = new HashMap<>();
  private final Map<SessionId, Integer> bySession = new HashMap<>();
  private final WaitGraph<T> graph = new WaitGraph<>();
  private long round;

  /** What is to be said to somebody. */
  public record Told<T>(T asker, Verdict verdict) {}

  /** Number of waits. */
  public int size() {
    return byKey.size();
  }

  /** Inodes somebody waits for. */
  public Set<InodeId> inodes() {
    return Ordered.copyOf(byInode.keySet());
  }

  /** Sessions that wait. */
  public Set<SessionId> sessions() {
    return Ordered.copyOf(bySession.keySet());
  }

  /** The locks that are wanted on an inode, in order of arrival. */
  public List<HeldLock> waiters(InodeId inode) {
    return byInode.getOrDefault(inode, Map.of()).values().stream().map(LockWait::wanted).toList();
  }

  /** Whether somebody waits for a lock on this inode. */
  public boolean isWaitedFor(InodeId inode) {
    return byInode.containsKey(inode);
  }

  /**
   * Somebody waits, or waits on. Returns who asked the same before and is told no more, if anybody;
   * the inode is to be judged next.
   *
   * @throws FsException ENOLCK if too many wait, EINVAL if the number waits for something else
   */
  public @Nullable Told<T> await(AwaitLock wish, T asker, long nowNanos) {
    LockWait<T> known = byKey.get(new LockWait.Key(wish.session(), wish.number()));
    if (known == null) {
      LockWait<T> wait = new LockWait<>(wish, asker, nowNanos);
      wait.round = round;
      add(wait);
      return null;
    }
    if (!known.inode.equals(wish.inode()) || !known.lock.equals(wish.lock())) {
      throw new FsException(
          Errno.EINVAL, "wait " + wish.number() + " of session " + wish.session() + " is another");
    }
    T before = known.asker;
    known.asker = asker;
    known.stage = Stage.ASKED;
    known.sinceNanos = nowNanos;
    known.round = round;
    return before == null ? null : new Told<>(before, Verdict.WAITING);
  }

  private void add(LockWait<T> wait) {
    int ofSession = bySession.getOrDefault(wait.key.session(), 0);
    if (byKey.size() >= WAITS_MAX || ofSession >= WAITS_SESSION_MAX) {
      throw new FsException(
          Errno.ENOLCK,
          byKey.size() + " waits for locks, " + ofSession + " of session " + wait.key.session());
    }
    byKey.put(wait.key, wait);
    byInode.computeIfAbsent(wait.inode, _ -> new LinkedHashMap<>()).put(wait.key, wait);
    bySession.put(wait.key.session(), ofSession + 1);
    graph.add(wait);
  }

  /** Somebody waits no more. Returns who is still to be answered, if anybody. */
  public @Nullable Told<T> withdraw(SessionId session, long number) {
    LockWait<T> wait = byKey.get(new LockWait.Key(session, number));
    return wait == null ? null : removed(wait);
  }

  /** The inode a wait is for, or null. */
  public @Nullable InodeId inodeOf(SessionId session, long number) {
    LockWait<T> wait = byKey.get(new LockWait.Key(session, number));
    return wait == null ? null : wait.inode;
  }

  /** A lock was granted: whoever waited for just this one does so no more. */
  public List<Told<T>> granted(SessionId session, InodeId inode, FileLock lock) {
    List<Told<T>> told = new ArrayList<>();
    for (LockWait<T> wait : waits(inode)) {
      if (wait.key.session().equals(session) && isSame(wait.lock, lock)) {
        addTo(told, removed(wait));
      }
    }
    return told;
  }

  private static boolean isSame(FileLock waited, FileLock granted) {
    return waited.kind() == granted.kind()
        && waited.mode() == granted.mode()
        && waited.owner() == granted.owner()
        && waited.start() == granted.start()
        && waited.end() == granted.end();
  }

  /** All waits of a session end. */
  public List<Told<T>> endSession(SessionId session) {
    List<Told<T>> told = new ArrayList<>();
    if (bySession.containsKey(session)) {
      for (LockWait<T> wait : List.copyOf(byKey.values())) {
        if (wait.key.session().equals(session)) {
          addTo(told, removed(wait));
        }
      }
    }
    return told;
  }

  /**
   * The locks that {@link #judge} is given next are read from now on. Who asks later may have given
   * up a lock that is still among them, and is not told of a deadlock because of it.
   */
  public void beginRound() {
    round++;
  }

  /**
   * Lets through who can be, in order, and ends what would wait for ever.
   *
   * @param granted the locks of all inodes on which some changed, or somebody asked, since the last
   *     call
   * @param nowNanos from when on who is let through has time to take the lock
   */
  public List<Told<T>> judge(Map<InodeId, Set<HeldLock>> granted, long nowNanos) {
    List<Told<T>> told = new ArrayList<>();
    granted.forEach((inode, locks) -> letThrough(waits(inode), locks, told, nowNanos));
    // Only now is it known everywhere who waits for whom.
    granted.keySet().forEach(inode -> endCircles(waits(inode), told));
    return told;
  }

  /** The inode's locks are unknown for now, so no deadlock may be inferred from them. */
  public void forgetBlockers(InodeId inode) {
    waits(inode).forEach(wait -> wait.blocker = null);
  }

  private void letThrough(
      List<LockWait<T>> waits, Set<HeldLock> granted, List<Told<T>> told, long nowNanos) {
    List<HeldLock> letThrough = new ArrayList<>();
    for (LockWait<T> wait : waits) {
      if (wait.stage == Stage.TOLD) {
        letThrough.add(wait.wanted());
      }
    }
    for (LockWait<T> wait : waits) {
      if (wait.stage == Stage.TOLD
          || isBlocked(wait, granted)
          || firstInTheWay(wait, letThrough) != null) {
        continue;
      }
      letThrough.add(wait.wanted()); // one that is idle too: its place is kept
      if (wait.stage == Stage.ASKED) {
        wait.sinceNanos = nowNanos;
        addTo(told, answered(wait, Stage.TOLD, Verdict.FREE));
      }
    }
  }

  /** Looks through the locks only if the one that was in the way is gone: both may be thousands. */
  private static <T> boolean isBlocked(LockWait<T> wait, Set<HeldLock> granted) {
    if (wait.blocker == null || !granted.contains(wait.blocker)) {
      wait.blocker = firstInTheWay(wait, granted);
      wait.unsearched = wait.blocker != null;
    }
    return wait.blocker != null;
  }

  private static <T> @Nullable HeldLock firstInTheWay(
      LockWait<T> wait, Collection<HeldLock> locks) {
    for (HeldLock lock : locks) {
      if (LockReader.inTheWay(lock, wait.key.session(), wait.lock)) {
        return lock;
      }
    }
    return null;
  }

  private void endCircles(List<LockWait<T>> waits, List<Told<T>> told) {
    for (LockWait<T> wait : waits) {
      if (wait.unsearched && wait.stage == Stage.ASKED && wait.round < round) {
        wait.unsearched = false;
        if (graph.isInCircle(wait)) {
          remove(wait);
          addTo(told, answered(wait, Stage.IDLE, Verdict.DEADLOCK));
        }
      }
    }
  }

  /**
   * Time has passed: ends periods, and waits nobody renewed.
   *
   * @param abandoned takes the inodes of the latter, to be judged again
   */
  public List<Told<T>> tick(long nowNanos, Set<InodeId> abandoned) {
    List<Told<T>> told = new ArrayList<>();
    for (LockWait<T> wait : List.copyOf(byKey.values())) {
      long age = nowNanos - wait.sinceNanos;
      if (wait.stage == Stage.ASKED && age >= PERIOD_NANOS) {
        addTo(told, answered(wait, Stage.IDLE, Verdict.WAITING));
        wait.sinceNanos = nowNanos;
      } else if (wait.stage != Stage.ASKED && age >= RENEWAL_NANOS) {
        remove(wait);
        abandoned.add(wait.inode);
      }
    }
    return told;
  }

  /** Everything is forgotten. Returns who is still to be answered. */
  public List<T> clear() {
    List<T> askers = new ArrayList<>();
    for (LockWait<T> wait : byKey.values()) {
      T asker = wait.asker;
      if (asker != null) {
        askers.add(asker);
      }
    }
    byKey.clear();
    byInode.clear();
    bySession.clear();
    graph.clear();
    return askers;
  }

  private List<LockWait<T>> waits(InodeId inode) {
    return List.copyOf(byInode.getOrDefault(inode, Map.of()).values());
  }

  private @Nullable Told<T> answered(LockWait<T> wait, Stage stage, Verdict verdict) {
    T asker = wait.asker;
    wait.asker = null;
    wait.stage = stage;
    return asker == null ? null : new Told<>(asker, verdict);
  }

  private @Nullable Told<T> removed(LockWait<T> wait) {
    remove(wait);
    return answered(wait, Stage.IDLE, Verdict.WAITING);
  }

  private void remove(LockWait<T> wait) {
    byKey.remove(wait.key);
    graph.remove(wait);
    byInode.computeIfPresent(
        wait.inode,
        (_, waits) -> {
          waits.remove(wait.key);
          return waits.isEmpty() ? null : waits;
        });
    bySession.computeIfPresent(wait.key.session(), (_, count) -> count == 1 ? null : count - 1);
  }

  private static <T> void addTo(List<Told<T>> told, @Nullable Told<T> more) {
    if (more != null) {
      told.add(more);
    }
  }
}
