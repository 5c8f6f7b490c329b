package io.distfs.mount.pagecache;

import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Footprint.Entry;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * The notifications that an adapter can send to its kernel. Thread-safe. One that concerns pages
 * blocks while any of them is locked, so a worker must not send it itself.
 */
public interface KernelCache {
  /** In place of an offset: all pages stay. */
  long ATTRIBUTES_ONLY = -1;

  /** In place of a length: all pages from the offset on. */
  long TO_THE_END = 0;

  /**
   * FUSE_NOTIFY_INVAL_INODE: invalidates the attributes and a range of pages. The cached size
   * stays.
   *
   * @return false if the kernel does not know the inode
   */
  boolean invalidate(InodeId inode, long offset, long length);

  /**
   * Raises the cached size to at least so many bytes, and then blocks while the last page is
   * locked. See {@link SizeNotification}.
   *
   * @return false if the kernel does not know the inode
   */
  boolean raiseSize(InodeId inode, long size);

  /** Has the kernel look a name up before it uses it again, if it can be told so. */
  default void expire(InodeId parent, FileName name) {}

  /** Whether {@link #expire} has an effect (FUSE_HAS_EXPIRE_ONLY). */
  default boolean canExpire() {
    return false;
  }

  /** As {@link #expire}, which waits for each parent's lock. Returns those expired in time. */
  default Set<Entry> expireWithin(List<Entry> entries, Duration limit) {
    return Set.of();
  }
}
