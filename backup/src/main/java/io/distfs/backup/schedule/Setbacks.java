package io.distfs.backup.schedule;

import io.distfs.server.task.TaskRunner;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.runtime.Scheduler;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The chores that have failed in this term, and when each is tried again. Thread-safe. */
final class Setbacks {
  private static final Logger LOG = LoggerFactory.getLogger(Setbacks.class);

  /** The pause grows with the time that the chore has been failing. */
  private static final long PAUSE_NANOS_MIN = TimeUnit.SECONDS.toNanos(5);

  private static final long PAUSE_NANOS_MAX = TimeUnit.MINUTES.toNanos(15);

  private final Map<Chore, Setback> all = new ConcurrentHashMap<>();

  /** Work on a store, and for a backup on a directory. */
  record Chore(Kind kind, StorageClass.InStore store, @Nullable InodeId directory) {
    enum Kind {
      BACKUP,
      PRUNING,
      CHECK
    }

    static Chore backup(Overview.Schedule schedule) {
      return new Chore(Kind.BACKUP, schedule.store(), schedule.directory());
    }

    static Chore pruning(StorageClass.InStore store) {
      return new Chore(Kind.PRUNING, store, null);
    }

    static Chore check(StorageClass.InStore store) {
      return new Chore(Kind.CHECK, store, null);
    }
  }

  private record Setback(String cause, long firstNanos, long retryNanos) {}

  boolean has(Chore chore) {
    return all.containsKey(chore);
  }

  boolean isResting(Chore chore) {
    Setback last = all.get(chore);
    return last != null && Scheduler.current().nanos() - last.retryNanos < 0;
  }

  /** An attempt has failed. */
  void fail(Chore chore, String cause) {
    long failingNanos = Scheduler.current().nanos() - firstNanos(chore);
    put(chore, cause, Math.clamp(failingNanos / 2, PAUSE_NANOS_MIN, PAUSE_NANOS_MAX));
  }

  /** No attempt is possible. The next follows as soon as one is. */
  void block(Chore chore, String cause) {
    put(chore, cause, 0);
  }

  private void put(Chore chore, String cause, long pauseNanos) {
    Setback last =
        all.put(
            chore, new Setback(cause, firstNanos(chore), Scheduler.current().nanos() + pauseNanos));
    if (last == null || !last.cause.equals(cause)) {
      LOG.warn("{}", cause);
    }
  }

  private long firstNanos(Chore chore) {
    Setback last = all.get(chore);
    return last == null ? Scheduler.current().nanos() : last.firstNanos;
  }

  void clear(Chore chore) {
    all.remove(chore);
  }

  void retain(Set<Chore> chores) {
    all.keySet().retainAll(chores);
  }

  /** Its cause, once the failure has lasted too long for an election or a restart. */
  Optional<String> lasting(Chore chore) {
    return Optional.ofNullable(all.get(chore))
        .filter(
            last -> Scheduler.current().nanos() - last.firstNanos >= TaskRunner.PATIENCE.toNanos())
        .map(Setback::cause);
  }
}
