package io.distfs.server.session;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.OrphanRecord;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.OrphanPage;
import io.distfs.shared.runtime.Scheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The newest orphans in memory, so that the leader reads each row once and not once per session.
 * Sequences are never reused and only committed rows are read, so nothing here needs invalidation.
 * Thread-safe.
 */
final class RecentOrphans {
  /** About 3 MiB. A session that is further behind queries the store. */
  static final int RUNS_MAX = 32_768;

  /** Bounds the time for which one keep-alive holds up others. */
  private static final int ROWS_PER_READ_MAX = 16_384;

  private static final int RUN_LENGTH_MAX = 4096;

  private final ReentrantLock lock = Scheduler.current().newLock();

  /** By the sequence of each run's last orphan. Within a run, the sequences are consecutive too. */
  @GuardedBy("lock")
  private final NavigableMap<Long, OrphanPage.Run> runs = new TreeMap<>();

  /** The runs have every orphan above this sequence, up to {@link #end}. */
  @GuardedBy("lock")
  private long start;

  /** Changed under the lock. */
  private volatile long end;

  /** What follows a position. The page ends where it begins if that is not in memory. */
  OrphanPage page(StateFacts facts, long after, long reported) {
    long newest = facts.orphanSequence();
    long from = end;
    if (newest > Math.max(after, from)) {
      List<OrphanRecord> rows = facts.orphansAfter(from, ROWS_PER_READ_MAX);
      append(rows, rows.size() < ROWS_PER_READ_MAX ? newest : rows.getLast().sequence());
    }
    lock.lock();
    try {
      return after < start
          ? new OrphanPage(after, after, reported, List.of())
          : slice(after, reported);
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private OrphanPage slice(long after, long reported) {
    List<OrphanPage.Run> page = new ArrayList<>();
    long upTo = after;
    int inodes = 0;
    for (var entry : runs.tailMap(after, false).entrySet()) {
      OrphanPage.Run run = entry.getValue();
      int count = (int) Math.min(run.count(), entry.getKey() - after);
      inodes += count;
      if (page.size() == OrphanPage.RUNS_MAX || inodes > OrphanPage.INODES_MAX) {
        return new OrphanPage(after, upTo, reported, page);
      }
      page.add(new OrphanPage.Run(new InodeId(run.first().value() + run.count() - count), count));
      upTo = entry.getKey();
    }
    return new OrphanPage(after, Math.max(after, end), reported, page);
  }

  private void append(List<OrphanRecord> rows, long upTo) {
    lock.lock();
    try {
      for (OrphanRecord row : rows) {
        if (row.sequence() > end) { // else another thread has read it meanwhile
          add(row);
        }
      }
      end = Math.max(end, upTo);
      while (runs.size() > RUNS_MAX) {
        start = runs.pollFirstEntry().getKey();
      }
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private void add(OrphanRecord row) {
    OrphanPage.Run last = runs.get(row.sequence() - 1);
    if (last != null
        && last.count() < RUN_LENGTH_MAX
        && last.first().value() + last.count() == row.inode().value()) {
      runs.remove(row.sequence() - 1);
      runs.put(row.sequence(), new OrphanPage.Run(last.first(), last.count() + 1));
    } else {
      runs.put(row.sequence(), new OrphanPage.Run(row.inode(), 1));
    }
  }

  /** All sessions have passed this sequence. */
  void discardUpTo(long sequence) {
    lock.lock();
    try {
      runs.headMap(sequence, true).clear();
      start = Math.max(start, sequence);
      end = Math.max(end, sequence);
    } finally {
      lock.unlock();
    }
  }
}
