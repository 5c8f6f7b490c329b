package io.distfs.server.store;

import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * The reads of one background task. While a thread is between {@link #begin} and {@link #end}, the
 * store counts its rows here and keeps its table walks out of the block cache. The thread carries
 * this, since tasks share their readers with the request handlers. Thread-safe.
 */
public final class BackgroundReads {
  private static final ThreadLocal<@Nullable BackgroundReads> CURRENT = new ThreadLocal<>();

  private final LongAdder rows = new LongAdder();

  /** The calling thread reads for this task from now on. Does not nest. */
  public void begin() {
    CURRENT.set(this);
  }

  /** Undoes {@link #begin}. */
  public void end() {
    CURRENT.set(null);
  }

  /** Rows read so far. A lookup or a scan that finds nothing counts as one. */
  public long rows() {
    return rows.sum();
  }

  static @Nullable BackgroundReads current() {
    return CURRENT.get();
  }

  static void countLookup() {
    BackgroundReads reads = current();
    if (reads != null) {
      reads.countRow();
    }
  }

  void countRow() {
    rows.increment();
  }
}
