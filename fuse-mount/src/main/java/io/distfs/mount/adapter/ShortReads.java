package io.distfs.mount.adapter;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.libc.RawFile;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.IntConsumer;

/**
 * Keeps the kernel from padding a file that another mount has truncated with zeros. Thread-safe.
 *
 * <p>A read within the cached size does not revalidate it. The kernel then infers the new size from
 * a short response ({@code fuse_read_update_size}), but only from the first one among concurrent
 * requests. If that lies beyond the end, the gap reads as zeros. Such readahead therefore has to
 * fail: the kernel falls back to one page at a time, and finds the real end.
 */
final class ShortReads {
  /** Files whose last short response was empty, which gives only an upper bound for the size. */
  private final Set<InodeId> overestimated = ConcurrentHashMap.newKeySet();

  /** Exclusive for an empty response, which must not overtake one that has passed the check. */
  private final ReadWriteLock order = new ReentrantReadWriteLock();

  /**
   * Responds to a read of the page cache.
   *
   * @throws FsException ESTALE instead; never for a single page, whose error could reach the
   *     program
   */
  void respond(InodeId inode, int requested, int count, IntConsumer reply) {
    if (count == requested) {
      reply.accept(count);
      return;
    }
    Lock lock = count == 0 ? order.writeLock() : order.readLock();
    lock.lock();
    try {
      if (isMisleadingReadahead(inode, requested, count)) {
        throw new FsException(Errno.ESTALE, "readahead beyond the end of inode " + inode);
      }
      if (count == 0) {
        overestimated.add(inode);
      } else {
        overestimated.remove(inode);
      }
      reply.accept(count);
    } finally {
      lock.unlock();
    }
  }

  /** Readahead ends with the page that has the cached size, so an empty page shows a stale size. */
  private boolean isMisleadingReadahead(InodeId inode, int requested, int count) {
    int page = RawFile.pageBytes();
    return requested > page && (requested - count >= page || overestimated.contains(inode));
  }

  /** The file's last handle is released. */
  void forget(InodeId inode) {
    overestimated.remove(inode);
  }
}
