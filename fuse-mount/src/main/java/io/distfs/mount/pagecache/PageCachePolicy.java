package io.distfs.mount.pagecache;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.shared.cache.LruMap;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.runtime.Scheduler;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Whether the kernel may keep a file's cached pages across an open or a lock: only if nobody else
 * has changed the content since the last one here, whose pages they then are. This is what makes a
 * read after an open see what was closed on another mount before. Thread-safe.
 *
 * <p>What this mount writes goes through the pages, and they stay: to drop them is never without
 * danger while somebody writes, see {@link PageFills}.
 */
final class PageCachePolicy {
  private static final int ENTRY_BYTES = 128;

  /** Files remembered, in a sixteenth of the heap; one that is forgotten is read again. */
  private static final long FILES_MAX = Runtime.getRuntime().maxMemory() / 16 / ENTRY_BYTES;

  private final ReentrantLock lock = Scheduler.current().newLock();

  /**
   * A file's content as seen by an open or with a lock.
   *
   * @param isClean whether pages of older content are gone: the kernel drops them when it has the
   *     answer to an open, which takes long for large files, and only then does open(2) return
   */
  private record Seen(long version, boolean isClean) {}

  /** Whether a file's content came from one version to another by this mount's changes alone. */
  @FunctionalInterface
  public interface OwnChanges {
    boolean madeAll(InodeId inode, long after, long upTo);
  }

  /** The content at an open that drops the pages from before. */
  private record Dropping(InodeId inode, long version) {}

  /** By handle, until it is used: then the pages are gone. */
  private final ConcurrentMap<Long, Dropping> dropping = new ConcurrentHashMap<>();

  @GuardedBy("lock")
  private final Map<InodeId, Seen> files = new LruMap<>(FILES_MAX, LruMap.Use.ACCESS);

  private final boolean bypassed;
  private final OwnChanges own;

  /**
   * A policy.
   *
   * @param bypassed whether every file is opened past the page cache (option direct_io)
   */
  public PageCachePolicy(boolean bypassed, OwnChanges own) {
    this.bypassed = bypassed;
    this.own = own;
  }

  /** Whether every file is opened past the page cache. */
  public boolean bypassed() {
    return bypassed;
  }

  /**
   * Whether pages cached before this open are still right; if not, the answer must have them
   * dropped.
   *
   * @param attributes at the open
   * @param lost whether written bytes were lost that the pages may hold
   */
  public boolean keepAtOpen(long handle, Attributes attributes, boolean lost) {
    if (!lost && isCurrent(attributes)) {
      return true;
    }
    put(attributes, false);
    dropping.put(handle, new Dropping(attributes.inode(), attributes.content().version()));
    return false;
  }

  /** Whether the pages cached of a file are those of its content, as these attributes tell it. */
  public boolean isCurrent(Attributes attributes) {
    InodeId inode = attributes.inode();
    long version = attributes.content().version();
    Seen before = seen(inode);
    if (before == null || !before.isClean() || !own.madeAll(inode, before.version(), version)) {
      return false;
    }
    lock.lock();
    try {
      // The new version is what later ones are compared with, unless somebody was faster.
      boolean _ = files.replace(inode, before, new Seen(version, true));
    } finally {
      lock.unlock();
    }
    return true;
  }

  private @Nullable Seen seen(InodeId inode) {
    lock.lock();
    try {
      return files.get(inode);
    } finally {
      lock.unlock();
    }
  }

  /** The pages of a file are about to be dropped while it is open. */
  public void dropping(Attributes attributes) {
    put(attributes, false);
  }

  /** The pages of a file that were cached before {@link #dropping} are gone. */
  public void dropped(Attributes attributes) {
    put(attributes, true);
  }

  private void put(Attributes attributes, boolean isClean) {
    Seen now = new Seen(attributes.content().version(), isClean);
    lock.lock();
    try {
      files.put(attributes.inode(), now);
    } finally {
      lock.unlock();
    }
  }

  /** A request came through a handle: its open(2) has returned. Cheap. */
  public void used(long handle) {
    Dropping done = dropping.isEmpty() ? null : dropping.remove(handle);
    if (done == null) {
      return;
    }
    lock.lock();
    try {
      Seen now = files.get(done.inode());
      if (now != null && now.version() == done.version()) {
        files.put(done.inode(), new Seen(done.version(), true));
      }
    } finally {
      lock.unlock();
    }
  }

  /**
   * The kernel may have pages older than the file, though its content counts as the same: written
   * past the page cache, it does until that is flushed. The next open has them dropped.
   */
  public void mayBeStale(InodeId inode) {
    lock.lock();
    try {
      files.remove(inode);
    } finally {
      lock.unlock();
    }
  }

  /** The kernel did not take the answer to an open: it has dropped nothing. */
  public void notOpened(long handle, InodeId inode) {
    Dropping _ = dropping.remove(handle);
    mayBeStale(inode);
  }
}
