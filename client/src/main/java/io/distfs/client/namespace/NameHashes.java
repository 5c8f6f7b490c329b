package io.distfs.client.namespace;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.client.cache.Validity;
import io.distfs.shared.fs.DirectoryEntry;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.runtime.Scheduler;
import java.util.LinkedHashMap;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Proves names absent from directories that are too large to cache whole. A scan collects the
 * hashes of all pages, and this client's new entries are added from its start on. It counts only
 * while one unbroken lease covers all of that. Bounded; evicts the least recently used.
 * Thread-safe.
 */
final class NameHashes {
  /** A few negative lookups must not read a whole large directory. */
  private static final int MISSES_PER_PAGE = 4;

  private final Validity validity;
  private final long bytesMax;
  private final ReentrantLock lock = Scheduler.current().newLock();

  @GuardedBy("lock")
  private final LinkedHashMap<InodeId, Scan> scans = new LinkedHashMap<>(16, 0.75f, true);

  @GuardedBy("lock")
  private long bytes;

  private enum State {
    SCANNING,
    COMPLETE,
    /** Kept without hashes, so that the scan does not start over. */
    TOO_LARGE
  }

  private static final class Scan {
    final long sinceNanos;
    NameFilter filter = new NameFilter();
    State state = State.SCANNING;
    long cookie;
    int misses;

    Scan(long sinceNanos) {
      this.sinceNanos = sinceNanos;
    }
  }

  /** The page that a scan, identified by its start, needs next. */
  record Position(InodeId directory, long sinceNanos, long cookie) {}

  NameHashes(Validity validity, long bytesMax) {
    this.validity = validity;
    this.bytesMax = bytesMax;
  }

  /**
   * Counts a negative lookup that took a request. Returns the page to read now, or null.
   *
   * @param mayBegin whether to begin a scan if the directory has none
   */
  @Nullable Position missed(InodeId directory, boolean mayBegin, long nowNanos) {
    lock.lock();
    try {
      Scan scan = leased(directory);
      if (scan == null && mayBegin) {
        scan = new Scan(nowNanos);
        scans.put(directory, scan);
        bytes += scan.filter.bytes();
        evict();
      }
      if (scan == null || scan.state != State.SCANNING || scan.misses++ % MISSES_PER_PAGE != 0) {
        return null;
      }
      return new Position(directory, scan.sinceNanos, scan.cookie);
    } finally {
      lock.unlock();
    }
  }

  /** Adds a page that was requested after {@link #missed} returned its position. */
  void fill(Position position, Answer.Listing page) {
    lock.lock();
    try {
      Scan scan = leased(position.directory);
      if (scan == null
          || scan.sinceNanos != position.sinceNanos
          || scan.cookie != position.cookie) {
        return;
      }
      for (DirectoryEntry entry : page.entries()) {
        add(scan, entry.name());
        scan.cookie = entry.cookie();
      }
      if (page.end() && scan.state == State.SCANNING) {
        scan.state = State.COMPLETE;
      }
      evict();
    } finally {
      lock.unlock();
    }
  }

  /** This client has created the entry, or may have. */
  void added(InodeId directory, FileName name) {
    lock.lock();
    try {
      Scan scan = scans.get(directory);
      if (scan != null) {
        add(scan, name);
        evict();
      }
    } finally {
      lock.unlock();
    }
  }

  boolean isAbsent(InodeId directory, FileName name) {
    lock.lock();
    try {
      Scan scan = leased(directory);
      return scan != null && scan.state == State.COMPLETE && !scan.filter.mayContain(name);
    } finally {
      lock.unlock();
    }
  }

  void invalidate(InodeId directory) {
    lock.lock();
    try {
      Scan scan = scans.remove(directory);
      bytes -= scan == null ? 0 : scan.filter.bytes();
    } finally {
      lock.unlock();
    }
  }

  void invalidateAll() {
    lock.lock();
    try {
      scans.clear();
      bytes = 0;
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private @Nullable Scan leased(InodeId directory) {
    Scan scan = scans.get(directory);
    if (scan != null && !(validity.isByLease() && validity.holds(directory, scan.sinceNanos))) {
      invalidate(directory);
      return null;
    }
    return scan;
  }

  /** A complete scan that overflows is evicted instead: most of its names may have been removed. */
  @GuardedBy("lock")
  private void add(Scan scan, FileName name) {
    if (scan.state == State.TOO_LARGE) {
      return;
    }
    bytes -= scan.filter.bytes();
    scan.filter.add(name);
    if (scan.state == State.SCANNING && scan.filter.bytes() > bytesMax) {
      scan.state = State.TOO_LARGE;
      scan.filter = new NameFilter();
    }
    bytes += scan.filter.bytes();
  }

  @GuardedBy("lock")
  private void evict() {
    while (bytes > bytesMax) {
      invalidate(scans.firstEntry().getKey());
    }
  }
}
