package io.distfs.client.vfs;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Bounds how much is open at once: each takes memory, and whoever may open files could end the
 * client for everybody. As with file-max of proc_sys_fs(5), some calls at the same time may pass it
 * by as many. Thread-safe.
 */
final class OpenLimit {
  /** A file that nobody else has open takes 2.1 KiB of the heap; what is left is for all else. */
  private static final long HEAP_BYTES_EACH = 4 << 10;

  private final int most;
  private final AtomicInteger open = new AtomicInteger();

  private OpenLimit(int most) {
    this.most = most;
  }

  /** As many as half of the heap can hold. */
  static OpenLimit ofHeap() {
    long heapBytes = Runtime.getRuntime().maxMemory();
    return new OpenLimit((int) Math.min(Integer.MAX_VALUE, heapBytes / HEAP_BYTES_EACH));
  }

  /** Makes or opens something, which counts until {@link #closed}. ENFILE. */
  <T> T open(Supplier<T> opening) {
    if (open.get() >= most) {
      throw new FsException(
          Errno.ENFILE,
          most + " files and directories are open; a larger heap ('memory' or -Xmx) allows more");
    }
    T opened = opening.get();
    int _ = open.incrementAndGet();
    return opened;
  }

  void closed() {
    int _ = open.decrementAndGet();
  }

  long count() {
    return open.get();
  }
}
