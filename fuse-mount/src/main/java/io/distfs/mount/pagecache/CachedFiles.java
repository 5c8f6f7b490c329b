package io.distfs.mount.pagecache;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.client.vfs.Vfs;
import io.distfs.shared.cache.LruMap;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.runtime.Scheduler;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The {@link CachedFile} of each open file, and the bounds of the cached size of recently used
 * ones. FUSE tells neither that size, nor whether the kernel has taken the one in a response. It
 * certainly has if no invalidation came in between. Thread-safe.
 */
final class CachedFiles {
  /** Far more than are used between a lookup and its open; about 3 MiB. */
  private static final int CLOSED_MAX = 16_384;

  private static final Closed UNKNOWN =
      new Closed(new CachedPages.Summary(0, PageSet.NONE, PageSet.ALL), Long.MAX_VALUE);

  private final PageCallers callers;
  private final ReentrantLock lock = Scheduler.current().newLock();

  /** Written under the lock. */
  private final Map<InodeId, CachedFile> open = new ConcurrentHashMap<>();

  @GuardedBy("lock")
  private final LruMap<InodeId, Closed> closed = new LruMap<>(CLOSED_MAX, LruMap.Use.INSERTION);

  private record Closed(CachedPages.Summary pages, long sizeMax) {
    static Closed ofSize(long size) {
      return new Closed(new CachedPages.Summary(size, PageSet.NONE, PageSet.NONE), size);
    }

    Closed with(long min, long max) {
      return new Closed(new CachedPages.Summary(min, pages.exposed(), pages.unfilled()), max);
    }
  }

  /**
   * A new handle.
   *
   * @param earlier what is known of the pages from before, if this is the file's only handle
   */
  record Opening(CachedFile file, CachedPages.@Nullable Summary earlier) {}

  CachedFiles(PageCallers callers) {
    this.callers = callers;
  }

  /** Null unless the file is open. */
  @Nullable CachedFile find(InodeId inode) {
    return open.get(inode);
  }

  /** EBADF unless the file is open, as after its caller was killed. */
  CachedFile get(InodeId inode) {
    CachedFile file = open.get(inode);
    if (file == null) {
      throw new FsException(Errno.EBADF, "inode " + inode + " was closed during a request");
    }
    return file;
  }

  /**
   * Counts a handle until {@link #released}.
   *
   * @param isNew whether the kernel learns the size from the response to this open
   */
  Opening opened(Vfs.OpenFile handle, boolean isNew) {
    lock.lock();
    try {
      CachedFile file = open.get(handle.inode());
      CachedPages.Summary earlier = null;
      if (file == null) {
        Closed known = closed.remove(handle.inode());
        Closed from = known != null ? known : isNew ? UNKNOWN.with(Long.MAX_VALUE, 0) : UNKNOWN;
        earlier = from.pages;
        file = new CachedFile(earlier.sizeMin(), from.sizeMax, callers::progressOf);
        open.put(handle.inode(), file);
      }
      file.count(handle.openFlags(), 1);
      return new Opening(file, earlier);
    } finally {
      lock.unlock();
    }
  }

  /** The kernel has released a handle, with all its mappings, or never received it. */
  void released(Vfs.OpenFile handle) {
    lock.lock();
    try {
      CachedFile file = get(handle.inode());
      if (file.count(handle.openFlags(), -1)) {
        return;
      }
      open.remove(handle.inode());
      CachedPages.Summary pages = file.pages.summary();
      long sizeMax = file.ask(ShortReads::closed);
      remember(handle.inode(), pages.sizeMin() > sizeMax ? UNKNOWN : new Closed(pages, sizeMax));
    } finally {
      lock.unlock();
    }
  }

  /** As {@link CachedFile#toldTo}, for any inode. May wait for a few seconds. */
  boolean told(int thread, Attributes attributes) {
    if (attributes.type() != FileType.REGULAR) {
      return true;
    }
    long size = attributes.size();
    return update(
        attributes.inode(),
        file -> file.toldTo(thread, size),
        known ->
            known == null
                ? Closed.ofSize(size)
                : known.with(Math.min(known.pages.sizeMin(), size), Math.max(known.sizeMax, size)));
  }

  /** The kernel is about to take this size from the response to a truncation. */
  void truncated(InodeId inode, long size) {
    noteSize(inode, size, known -> Objects.requireNonNullElse(known, UNKNOWN).with(size, size));
  }

  /** The kernel has not taken the response to a change, so its size is not the one expected. */
  void ignored(InodeId inode) {
    noteSize(inode, 0, _ -> UNKNOWN);
    noteSize(inode, Long.MAX_VALUE, _ -> UNKNOWN);
  }

  private void noteSize(InodeId inode, long size, Function<@Nullable Closed, Closed> ofClosed) {
    boolean _ =
        update(
            inode,
            file -> {
              file.told(size);
              return true;
            },
            ofClosed);
  }

  /** An open file may have to wait, so it is told outside the lock, and may be closed meanwhile. */
  private boolean update(
      InodeId inode, Predicate<CachedFile> ofOpen, Function<@Nullable Closed, Closed> ofClosed) {
    boolean isCurrent = true;
    CachedFile informed = null;
    while (true) {
      CachedFile file;
      lock.lock();
      try {
        file = open.get(inode);
        if (file == null) {
          remember(inode, ofClosed.apply(closed.get(inode)));
          return isCurrent;
        }
      } finally {
        lock.unlock();
      }
      if (file.equals(informed)) {
        return isCurrent;
      }
      isCurrent &= ofOpen.test(file);
      informed = file;
    }
  }

  /**
   * An invalidation follows, which makes the kernel ignore the responses in flight. Null unless the
   * file is open.
   */
  @Nullable CachedFile invalidating(InodeId inode) {
    lock.lock();
    try {
      CachedFile file = open.get(inode);
      if (file == null) {
        remember(inode, closed.getOrDefault(inode, UNKNOWN));
      }
      return file;
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private void remember(InodeId inode, Closed file) {
    closed.putLast(inode, file);
  }
}
