package io.distfs.mount.pagecache;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.mount.pagecache.ShortReads.Origin;
import io.distfs.shared.runtime.Scheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The reads that may undo a write in the page cache of one file. Thread-safe.
 *
 * <p>Linux copies a write into an up-to-date page, and unlocks that page before it sends the
 * request. If the page is evicted or invalidated meanwhile, another thread can fill it with the old
 * bytes. FUSE does not report the loss of a page, so the evidence is the read. The kernel sends the
 * buffered writes of a file one at a time, so only the reads since the previous one count.
 */
final class PageFills {
  /** Longer than a write takes from the page cache to this process. */
  private static final long WRITE_DELAY_MAX_NANOS = 1_000_000_000;

  /** As a thread: more than one, or one in another pid namespace. */
  private static final int UNKNOWN = 0;

  private final ReentrantLock lock = Scheduler.current().newLock();

  @GuardedBy("lock")
  private final List<Fill> inFlight = new ArrayList<>();

  /** Requested since the previous write. */
  @GuardedBy("lock")
  private final PageSet requested = new PageSet();

  /** The thread of all those reads, and when the last one arrived. */
  @GuardedBy("lock")
  private Origin readers = new Origin(UNKNOWN, 0);

  private volatile boolean mayBeGone;

  /** A read of pages, until it has its response. */
  final class Fill implements AutoCloseable {
    private final long from;
    private final long to;
    private volatile boolean isOverwritten;

    private Fill(long from, long to) {
      this.from = from;
      this.to = to;
    }

    private boolean overlaps(long otherFrom, long otherTo) {
      return from < otherTo && otherFrom < to;
    }

    /** The read is about to fetch its bytes. */
    void restart() {
      isOverwritten = false;
    }

    /**
     * Whether its bytes may be older than a write. It then has to fetch them again, because the
     * write's invalidation skips the pages of a read that waits.
     */
    boolean isOverwritten() {
      return isOverwritten;
    }

    @Override
    public void close() {
      lock.lock();
      try {
        inFlight.remove(this);
      } finally {
        lock.unlock();
      }
    }
  }

  /** A read of a range has arrived. */
  Fill begin(Origin read, long from, long to) {
    Fill fill = new Fill(from, to);
    lock.lock();
    try {
      boolean isOnlyThread = requested.isEmpty() || readers.thread() == read.thread();
      readers = new Origin(isOnlyThread ? read.thread() : UNKNOWN, read.receivedNanos());
      requested.add(from, to);
      inFlight.add(fill);
      mayBeGone = false;
    } finally {
      lock.unlock();
    }
    return fill;
  }

  /**
   * A buffered write has been stored. Returns whether its pages may have been filled again since
   * the kernel copied it.
   */
  boolean stored(Origin write, long from, long to) {
    lock.lock();
    try {
      for (Fill fill : inFlight) {
        if (fill.overlaps(from, to)) {
          fill.isOverwritten = true;
        }
      }
      // The writer's own reads had their pages locked before its write began.
      boolean areOwn = readers.thread() != UNKNOWN && readers.thread() == write.thread();
      boolean areRecent = write.receivedNanos() - readers.receivedNanos() < WRITE_DELAY_MAX_NANOS;
      boolean isRefilled = !areOwn && areRecent && requested.intersects(from, to);
      requested.remove(0, PageSet.END);
      return isRefilled;
    } finally {
      lock.unlock();
    }
  }

  /** Whether a read of the page with this byte is in flight. */
  boolean isFilling(long offset) {
    lock.lock();
    try {
      return inFlight.stream().anyMatch(fill -> fill.overlaps(offset, offset + 1));
    } finally {
      lock.unlock();
    }
  }

  /** The kernel is about to remove pages without a notification. */
  void removing() {
    mayBeGone = true;
  }

  /** Whether {@link #removing} came after the last read. */
  boolean mayBeGone() {
    return mayBeGone;
  }
}
