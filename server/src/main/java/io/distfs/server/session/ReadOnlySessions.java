package io.distfs.server.session;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.rules.query.ReadOnlySession;
import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.Limits;
import io.distfs.rules.row.MetaStore;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.runtime.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The leader's account of the sessions and locks of read-only keys. It is read from the state twice
 * a second, and counts the openings that were admitted since. Thread-safe.
 */
public final class ReadOnlySessions {
  static final int PER_KEY_MAX = 256;
  static final int TOTAL_MAX = Limits.SESSIONS_MAX / 2;
  static final int LOCKS_PER_KEY_MAX = Limits.LOCKS_SESSION_MAX;
  private static final int LOCKS_TOTAL_MAX = 16 * LOCKS_PER_KEY_MAX;

  /** The end of each session rebuilds the lease table. The burst lets all of them start at once. */
  private final KeyRate openRate;

  private final Supplier<MetaStore.Snapshot> store;
  private final ReentrantLock lock = Scheduler.current().newLock();

  @GuardedBy("lock")
  private final List<Opening> openings = new ArrayList<>();

  private volatile Census census = Census.of(List.of(), 0);

  private static final class Opening {
    final KeyId key;
    volatile boolean isDecided;

    Opening(KeyId key) {
      this.key = key;
    }
  }

  private record Census(
      Map<SessionId, ReadOnlySession> sessions,
      Map<KeyId, Long> sessionsByKey,
      Map<KeyId, Long> locksByKey,
      long locks,
      long writers) {
    static Census of(List<ReadOnlySession> all, long sessionCount) {
      Map<KeyId, Long> sessionsByKey = new HashMap<>();
      Map<KeyId, Long> locksByKey = new HashMap<>();
      for (ReadOnlySession each : all) {
        sessionsByKey.merge(each.key(), 1L, Long::sum);
        locksByKey.merge(each.key(), each.locks(), Long::sum);
      }
      return new Census(
          all.stream().collect(Collectors.toMap(ReadOnlySession::session, each -> each)),
          sessionsByKey,
          locksByKey,
          all.stream().mapToLong(ReadOnlySession::locks).sum(),
          sessionCount - all.size());
    }
  }

  public ReadOnlySessions(Supplier<MetaStore.Snapshot> store, long nowNanos) {
    this.store = store;
    this.openRate = new KeyRate(4, 16, Duration.ofSeconds(TOTAL_MAX / 16), nowNanos);
  }

  /** Reads the state. */
  void refresh() {
    List<Opening> decided; // first: the snapshot then shows their sessions
    lock.lock();
    try {
      decided = openings.stream().filter(opening -> opening.isDecided).toList();
    } finally {
      lock.unlock();
    }
    Census now;
    try (MetaStore.Snapshot snapshot = store.get()) {
      now = Census.of(ReadOnlySession.all(snapshot), new StateFacts(snapshot).sessionCount());
    }
    lock.lock();
    try {
      census = now;
      openings.removeAll(decided);
    } finally {
      lock.unlock();
    }
  }

  /**
   * Admits the opening of a session.
   *
   * @return to be run when the opening has its outcome, or has failed
   * @throws FsException ENFILE, EAGAIN
   */
  Runnable admit(KeyId key, long nowNanos) {
    lock.lock();
    try {
      long ofKey =
          census.sessionsByKey.getOrDefault(key, 0L)
              + openings.stream().filter(opening -> opening.key.equals(key)).count();
      int total = census.sessions.size() + openings.size();
      if (ofKey >= PER_KEY_MAX
          || total >= TOTAL_MAX
          || total + census.writers >= StaleLimits.SESSIONS_MAX) {
        throw new FsException(
            Errno.ENFILE,
            ("no session for this read-only key: it has %d of at most %d, and all read-only keys"
                    + " have %d; unmount some, or see 'distfs mounts'")
                .formatted(ofKey, PER_KEY_MAX, total));
      }
      if (!openRate.tryTake(key, 1, nowNanos)) {
        throw new FsException(Errno.EAGAIN, "read-only keys open sessions too often; try again");
      }
      Opening opening = new Opening(key);
      openings.add(opening);
      return () -> opening.isDecided = true;
    } finally {
      lock.unlock();
    }
  }

  /** How many of so many sessions may write. */
  public long writersAmong(long sessionCount) {
    lock.lock();
    try {
      long others = sessionCount - census.sessions.size() - openings.size();
      return Math.min(sessionCount, Math.max(others, census.writers));
    } finally {
      lock.unlock();
    }
  }

  public boolean admitsLock(KeyId key) {
    Census now = census;
    return now.locks < LOCKS_TOTAL_MAX && now.locksByKey.getOrDefault(key, 0L) < LOCKS_PER_KEY_MAX;
  }

  boolean contains(SessionId session) {
    return census.sessions.containsKey(session);
  }

  List<ReadOnlySession> all() {
    return List.copyOf(census.sessions.values());
  }

  /** Stale sessions near a limit. Left by crashed mounts, they would lock their own key out. */
  List<SessionId> surplus() {
    Census now = census;
    boolean isCrowded = now.sessions.size() > TOTAL_MAX / 8 * 7;
    return now.sessions.values().stream()
        .filter(ReadOnlySession::isStale)
        .filter(
            each ->
                isCrowded || now.sessionsByKey.getOrDefault(each.key(), 0L) > PER_KEY_MAX / 8 * 7)
        .map(ReadOnlySession::session)
        .toList();
  }
}
