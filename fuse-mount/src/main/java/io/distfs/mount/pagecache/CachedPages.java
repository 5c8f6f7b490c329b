package io.distfs.mount.pagecache;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.client.content.Ranges.Range;
import io.distfs.shared.runtime.Scheduler;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;

/**
 * What the kernel may have in the page cache of one open file. The kernel evicts pages unasked, so
 * each set is a superset. Thread-safe.
 *
 * <p>The kernel takes bytes beyond its cached size for garbage, and zeroes them when it extends the
 * file. If another mount has extended the file before, they are data. A page that may hold such
 * bytes is <i>exposed</i>: it has to be invalidated before a change through this mount returns.
 */
final class CachedPages {
  private final ReentrantLock lock = Scheduler.current().newLock();

  /** May be up to date, and so readable without a request. */
  @GuardedBy("lock")
  private final PageSet filled = new PageSet();

  /** May be present without content. The kernel reads these once, and passes an error on. */
  @GuardedBy("lock")
  private final PageSet unfilled = new PageSet();

  @GuardedBy("lock")
  private final PageSet exposed = new PageSet();

  /** The kernel's cached size is at least this. */
  @GuardedBy("lock")
  private long sizeMin;

  /** The least size in recent responses, which the kernel may not have processed yet. */
  @GuardedBy("lock")
  private final RecentMinimum told = new RecentMinimum(ShortReads.SETTLE_NANOS);

  /** What has to be remembered of a closed file. */
  record Summary(long sizeMin, Range exposed, Range unfilled) {}

  /** The versions of the sets when an invalidation began. */
  record Before(long filled, long unfilled, long exposed) {}

  CachedPages(long sizeMin) {
    this.sizeMin = sizeMin;
  }

  /** The kernel has kept the pages of an earlier open. */
  void kept(Summary earlier) {
    lock.lock();
    try {
      filled.add(PageSet.ALL);
      exposed.add(earlier.exposed);
      unfilled.add(earlier.unfilled);
    } finally {
      lock.unlock();
    }
  }

  Summary summary() {
    lock.lock();
    try {
      return new Summary(sizeMin, exposed.hull(), unfilled.hull());
    } finally {
      lock.unlock();
    }
  }

  /** A response carries this size, which the kernel may take or ignore. */
  void told(long size, long nowNanos) {
    lock.lock();
    try {
      mayShrink(size, nowNanos);
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private void mayShrink(long size, long nowNanos) {
    told.add(size, nowNanos);
    sizeMin = Math.min(sizeMin, size);
  }

  /** The kernel's size has been raised to this, unless a recent response lowers it again. */
  void raised(long size, long nowNanos) {
    lock.lock();
    try {
      sizeMin = Math.max(sizeMin, Math.min(size, told.get(nowNanos)));
    } finally {
      lock.unlock();
    }
  }

  /** A write ends here; the kernel then ignores all responses to earlier requests. */
  void extended(long end) {
    lock.lock();
    try {
      sizeMin = Math.max(sizeMin, end);
    } finally {
      lock.unlock();
    }
  }

  /** The kernel's size is at least this, and possibly no more. */
  void resized(long size) {
    lock.lock();
    try {
      sizeMin = size;
    } finally {
      lock.unlock();
    }
  }

  boolean mayExceedSize(long end) {
    lock.lock();
    try {
      return end > sizeMin;
    } finally {
      lock.unlock();
    }
  }

  /** A read of pages is about to get so many bytes; fewer than requested report the file's end. */
  void read(long offset, int length, int count, long nowNanos) {
    lock.lock();
    try {
      long end = offset + count;
      filled.add(offset, offset + length);
      unfilled.remove(offset, offset + length);
      exposed.add(Math.max(offset, sizeMin), end);
      if (count < length) {
        mayShrink(end, nowNanos);
      }
    } finally {
      lock.unlock();
    }
  }

  /**
   * A slow read ends. Its waiters may find that the size has fallen meanwhile, and then read their
   * pages without readahead.
   */
  void waitersWake(long nowNanos) {
    lock.lock();
    try {
      told.add(sizeMin, nowNanos);
    } finally {
      lock.unlock();
    }
  }

  /** The kernel has copied these bytes into its pages. Only the last page can be incomplete. */
  void written(long from, long to) {
    lock.lock();
    try {
      filled.add(PageSet.ceiling(from), PageSet.floor(to));
      if (PageSet.floor(to) != to || PageSet.floor(to - 1) < from) {
        unfilled.add(to - 1, to);
      }
    } finally {
      lock.unlock();
    }
  }

  /** The kernel has made these pages, and got no content for them. */
  void leftUnfilled(long from, long to) {
    lock.lock();
    try {
      unfilled.add(from, to);
    } finally {
      lock.unlock();
    }
  }

  boolean mayBeFilled(long offset) {
    lock.lock();
    try {
      return filled.intersects(offset, offset + 1);
    } finally {
      lock.unlock();
    }
  }

  /**
   * Whether a request for this page is readahead, as far as the cache tells. The kernel skips that
   * for a page that is present, and for one beyond a size which it has just lowered.
   */
  boolean isReadAhead(long offset, long nowNanos) {
    lock.lock();
    try {
      return !unfilled.intersects(offset, offset + 1) && told.get(nowNanos) > offset;
    } finally {
      lock.unlock();
    }
  }

  List<Range> exposedRanges() {
    lock.lock();
    try {
      return exposed.ranges();
    } finally {
      lock.unlock();
    }
  }

  Before beginInvalidation() {
    lock.lock();
    try {
      return new Before(filled.version(), unfilled.version(), exposed.version());
    } finally {
      lock.unlock();
    }
  }

  /** A set that has grown meanwhile stays, since the invalidation may have missed its new pages. */
  void invalidated(long from, long to, Before before) {
    lock.lock();
    try {
      removeUnlessGrown(filled, before.filled, from, to);
      removeUnlessGrown(unfilled, before.unfilled, from, to);
      removeUnlessGrown(exposed, before.exposed, from, to);
    } finally {
      lock.unlock();
    }
  }

  private static void removeUnlessGrown(PageSet set, long version, long from, long to) {
    if (set.version() == version) {
      set.remove(from, to);
    }
  }
}
