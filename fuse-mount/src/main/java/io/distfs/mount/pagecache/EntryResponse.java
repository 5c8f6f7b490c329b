package io.distfs.mount.pagecache;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * A FUSE response that creates, renews or moves dentries. The kernel does that in the calling
 * thread, once it runs again. Thread-safe.
 */
public final class EntryResponse {
  final int thread;
  private final AtomicInteger entryCount = new AtomicInteger();
  private volatile @Nullable Long sentNanos;

  /** For a thread; 0 if it is in another PID namespace. */
  public EntryResponse(int thread) {
    this.thread = thread;
  }

  void countEntry() {
    entryCount.incrementAndGet();
  }

  int entryCount() {
    return entryCount.get();
  }

  /** The write to the device has returned, and so has woken the caller. */
  public void sent() {
    sentNanos = CachedFile.now();
  }

  boolean isSentFor(Duration age) {
    Long sent = sentNanos;
    return sent != null && CachedFile.now() - sent >= age.toNanos();
  }
}
