package io.distfs.integration.simulation;

import io.distfs.shared.id.InodeId;
import io.distfs.shared.libc.RawFile;
import io.distfs.shared.runtime.Scheduler;
import java.util.Arrays;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * A regular file as a kernel caches it: a size, and pages with their locks. Methods name the
 * function of Linux whose effect they have.
 */
final class KernelInode {
  static final int PAGE = RawFile.pageBytes();
  static final long END = Long.MAX_VALUE;

  final InodeId id;

  /** i_rwsem, which writes and truncations hold. */
  final ReentrantLock lock = new ReentrantLock();

  /** i_size. */
  long size;

  /** attr_version. The size in a response is ignored if this has changed since its request. */
  long version;

  /** FUSE_I_SIZE_UNSTABLE: so is any size while a change may extend the file. */
  boolean isSizeUnstable;

  private final NavigableMap<Long, Page> pages = new TreeMap<>();
  private @Nullable Long validUntilNanos;

  /** One page. Whoever holds a reference can go on using it after it has left the cache. */
  static final class Page {
    final long offset;
    final byte[] bytes = new byte[PAGE];
    boolean isUpToDate;
    private @Nullable CompletableFuture<Void> unlocked = new CompletableFuture<>();

    private Page(long offset) {
      this.offset = offset;
    }

    boolean isLocked() {
      return unlocked != null;
    }

    void awaitUnlocked() {
      while (unlocked != null) {
        unlocked.join();
      }
    }

    void lock() {
      awaitUnlocked();
      unlocked = new CompletableFuture<>();
    }

    void unlock() {
      CompletableFuture<Void> waiters = Objects.requireNonNull(unlocked);
      unlocked = null;
      waiters.complete(null);
    }
  }

  KernelInode(InodeId id) {
    this.id = id;
  }

  static long pageOf(long offset) {
    return offset - offset % PAGE;
  }

  @Nullable Page find(long offset) {
    return pages.get(pageOf(offset));
  }

  /** filemap_grab_folio: the locked page of an offset, which is made if there is none. */
  Page grab(long offset) {
    for (Page page = find(offset); page != null; page = find(offset)) {
      if (lockIfCached(page)) {
        return page;
      }
    }
    Page page = new Page(pageOf(offset));
    pages.put(page.offset, page);
    return page;
  }

  private boolean lockIfCached(Page page) {
    page.lock();
    boolean isCached = page.equals(pages.get(page.offset));
    if (!isCached) {
      page.unlock();
    }
    return isCached;
  }

  /** For want of memory. */
  void evict(long offset) {
    Page page = find(offset);
    if (page != null && !page.isLocked()) {
      pages.remove(page.offset);
    }
  }

  /** invalidate_inode_pages2_range: removes each page that the range touches. */
  void invalidatePages(long from, long to) {
    truncatePages(pageOf(from), to == END ? END : pageOf(to + PAGE - 1));
  }

  /** truncate_inode_pages_range: removes the pages within the range, and zeroes its edges. */
  void truncatePages(long from, long to) {
    for (var next = pages.ceilingEntry(pageOf(from));
        next != null && next.getKey() < to;
        next = pages.higherEntry(next.getKey())) {
      Page page = next.getValue();
      if (lockIfCached(page)) {
        int start = (int) Math.max(0, from - page.offset);
        int end = (int) Math.min(PAGE, to - page.offset);
        if (end - start == PAGE) {
          pages.remove(page.offset);
        } else {
          Arrays.fill(page.bytes, start, end, (byte) 0);
        }
        page.unlock();
      }
    }
  }

  boolean hasValidAttributes() {
    return validUntilNanos != null && Scheduler.current().nanos() - validUntilNanos < 0;
  }

  /** fuse_write_update_attr; with an end of 0 also the start of fuse_reverse_inval_inode. */
  void changed(long end) {
    version++;
    size = Math.max(size, end);
    expireAttributes();
  }

  void expireAttributes() {
    validUntilNanos = null;
  }

  boolean acceptsSize(long versionAtRequest) {
    return versionAtRequest == version && !isSizeUnstable;
  }

  /** fuse_read_update_size. */
  void endedShort(long end, long versionAtRequest) {
    if (acceptsSize(versionAtRequest) && end < size) {
      version++;
      size = end;
    }
  }

  /** The end of fuse_change_attributes and fuse_do_setattr. */
  void takeSize(long newSize, long validNanos, Runnable preemption) {
    long oldSize = size;
    version++;
    size = newSize;
    validUntilNanos = Scheduler.current().nanos() + validNanos;
    if (newSize != oldSize) {
      preemption.run();
      truncatePages(newSize, END);
      preemption.run();
      invalidatePages(0, END);
    }
  }
}
