package io.distfs.mount.pagecache;

import io.distfs.shared.id.InodeId;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;

/**
 * The files that are open to be written past the page cache. Linux drops their pages before such a
 * write, but after it only when it has let the file grow, or not at all: who has the last page read
 * in between finds zeros where the write is. So who opens such a file reads past the pages too, and
 * where pages are read all the same, they are dropped before a write is answered. Thread-safe.
 */
final class UncachedWriters {
  private final ConcurrentMap<InodeId, Writers> files = new ConcurrentHashMap<>();

  /**
   * Those of one file.
   *
   * @param isPaged whether pages were read since the first of them came; earlier ones the kernel
   *     drops in time
   */
  private record Writers(int count, boolean isPaged) {}

  void opened(InodeId inode) {
    files.merge(inode, new Writers(1, false), (old, _) -> new Writers(old.count + 1, old.isPaged));
  }

  void released(InodeId inode) {
    files.computeIfPresent(
        inode, (_, old) -> old.count == 1 ? null : new Writers(old.count - 1, old.isPaged));
  }

  boolean hasAny(InodeId inode) {
    return files.containsKey(inode);
  }

  /** Pages of a file are about to be read. */
  void paging(InodeId inode) {
    files.computeIfPresent(inode, (_, old) -> new Writers(old.count, true));
  }

  /** Whether a write that is carried out by now may have left pages with the bytes from before. */
  boolean isPaged(InodeId inode) {
    Writers writers = files.get(inode);
    return writers != null && writers.isPaged;
  }
}
