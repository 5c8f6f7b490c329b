package io.distfs.client.file;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.client.cache.HeapShare;
import io.distfs.client.content.CommittedContent;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.runtime.Scheduler;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Files that were closed lately, with what is known of their content: while nobody else may change
 * it, whoever opens one again reads it without asking the servers. Bounded; the one closed longest
 * ago goes first. Thread-safe.
 */
final class ClosedFiles {
  /** Heap of a file without its map. */
  private static final int FILE_BYTES = 2048;

  private final ReentrantLock lock = Scheduler.current().newLock();

  @GuardedBy("lock")
  private final Map<InodeId, Closed> files = new LinkedHashMap<>();

  @GuardedBy("lock")
  private long bytes;

  private record Closed(OpenInode file, long bytes) {}

  /** The last use of a file has ended. */
  void add(OpenInode file) {
    if (!file.isWorthKeeping()) {
      return;
    }
    long taken = FILE_BYTES + file.content().ask(CommittedContent::heapBytes);
    lock.lock();
    try {
      remove(file.inode());
      files.put(file.inode(), new Closed(file, taken));
      bytes += taken;
      Iterator<Closed> eldest = files.values().iterator();
      while (bytes > HeapShare.CLOSED_FILES.bytes()) {
        bytes -= eldest.next().bytes();
        eldest.remove();
      }
    } finally {
      lock.unlock();
    }
  }

  /** The file, which stays here; or null. */
  @Nullable OpenInode peek(InodeId inode) {
    lock.lock();
    try {
      Closed found = files.get(inode);
      return found == null ? null : found.file();
    } finally {
      lock.unlock();
    }
  }

  /** The file, if what is known of it still holds; it is not here any more. */
  @Nullable OpenInode take(InodeId inode) {
    Closed found;
    lock.lock();
    try {
      found = remove(inode);
    } finally {
      lock.unlock();
    }
    return found != null && found.file().isWorthKeeping() ? found.file() : null;
  }

  @GuardedBy("lock")
  private @Nullable Closed remove(InodeId inode) {
    Closed removed = files.remove(inode);
    bytes -= removed == null ? 0 : removed.bytes();
    return removed;
  }
}
