package io.distfs.mount.pagecache;

import static io.distfs.shared.libc.OpenFlags.O_APPEND;
import static io.distfs.shared.libc.OpenFlags.O_DIRECT;
import static io.distfs.shared.libc.OpenFlags.O_DSYNC;
import static io.distfs.shared.libc.OpenFlags.O_SYNC_ONLY;

import io.distfs.client.content.Ranges.Range;
import io.distfs.client.vfs.Vfs;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.libc.OpenFlags;
import java.nio.ByteBuffer;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out writes, and leaves only the file's bytes in the kernel's pages. Those that differ are
 * invalidated before the response: afterwards the writer could already have read them. Thread-safe.
 */
final class FileWrites {
  private static final Logger LOG = LoggerFactory.getLogger(FileWrites.class);

  private final Vfs vfs;
  private final KernelNotifier kernel;
  private final CachedFiles files;
  private final PageCachePolicy policy;
  private final WritesUnderWay writes;

  FileWrites(
      Vfs vfs,
      KernelNotifier kernel,
      CachedFiles files,
      PageCachePolicy policy,
      WritesUnderWay writes) {
    this.vfs = vfs;
    this.kernel = kernel;
    this.files = files;
    this.policy = policy;
    this.writes = writes;
  }

  /** A write(2) that the kernel has copied into its pages; it may have the last one locked. */
  void throughPages(KernelFiles.Write write) {
    IoRequest request = write.request();
    CachedFile file = files.get(request.inode());
    var origin = new ShortReads.Origin(request.thread(), CachedFile.now());
    file.pages.written(request.offset(), request.end());
    try (var _ = file.beginChange(origin)) {
      int count;
      boolean isWrong = true;
      try (var _ = kernel.locked(request)) {
        count = store(write, false);
        isWrong = isMisplaced(write, origin);
      } catch (FsException e) {
        afterFailure(write, file);
        throw e;
      } finally {
        // Only now: a recall that has left these pages out has dropped the lease before.
        boolean isRefilled = file.fills.stored(origin, request.offset(), request.end());
        if (isRefilled || isWrong || mayBeStale(write, origin)) {
          boolean isCached = isRefilled && !file.fills.mayBeGone();
          dropAround(request, file, new Range(request.offset(), request.end()), isCached);
        }
        dropExposed(file, request);
      }
      refreshSize(request.file(), file, request.end(), PageSet.ceiling(request.end()));
      acknowledge(request, file, count);
    }
  }

  /**
   * A write that has bypassed the page cache.
   *
   * @param isPaged asked afterwards: whether pages may have been read beside it
   */
  void pastPages(KernelFiles.Write write, BooleanSupplier isPaged) {
    IoRequest request = write.request();
    CachedFile file = files.get(request.inode());
    var origin = new ShortReads.Origin(request.thread(), CachedFile.now());
    int count;
    try (var _ = file.beginChange(origin)) {
      count = storePastPages(write, file);
      dropExposed(request.inode(), file);
      refreshSize(request.file(), file, request.end(), 0);
      if (!isPaged.getAsBoolean()) {
        acknowledge(request, file, count);
        return;
      }
    }
    // Between two changes: this waits for reads, and a short read waits for the change to end.
    kernel.dropOverwritten(request.inode(), request.offset(), count);
    try (var _ = file.beginChange(origin)) {
      acknowledge(request, file, count);
    }
  }

  private int storePastPages(KernelFiles.Write write, CachedFile file) {
    try {
      return store(write, false);
    } catch (FsException e) {
      afterFailure(write, file);
      throw e;
    } finally {
      policy.mayBeStale(write.request().inode());
    }
  }

  /** Dirty pages of a mapping. Invalidating them waits for the response, so it has to follow. */
  void ofMapping(KernelFiles.Write write) {
    IoRequest request = write.request();
    var origin = new ShortReads.Origin(request.thread(), CachedFile.now());
    try (var _ = files.get(request.inode()).beginWriteBack()) {
      try (var _ = kernel.locked(request)) {
        boolean _ = request.response().transferred(store(write, true));
      }
      if (!vfs.mayKeepContent(request.inode(), origin.receivedNanos())) {
        kernel.dropBriefly(request.inode(), request.offset(), request.end());
      }
    }
  }

  private int store(KernelFiles.Write write, boolean arePages) {
    IoRequest request = write.request();
    int count = write.isApplied() ? request.length() : apply(write, arePages);
    if (OpenFlags.has(write.flags(), O_DSYNC)) {
      vfs.sync(request.file(), !OpenFlags.has(write.flags(), O_SYNC_ONLY));
    }
    return count;
  }

  private int apply(KernelFiles.Write write, boolean arePages) {
    IoRequest request = write.request();
    write.preparation().run();
    // The kernel's idea of where the file ends is not asked: another mount may have appended.
    long offset = OpenFlags.has(write.flags(), O_APPEND) ? Vfs.AT_END : request.offset();
    try (var underWay = writes.begin(request.inode(), request.offset(), request.length())) {
      ByteBuffer bytes = request.buffer().duplicate();
      return arePages
          ? vfs.writePages(request.file(), offset, bytes, underWay::close)
          : vfs.write(request.file(), offset, bytes, underWay::close);
    }
  }

  private void acknowledge(IoRequest request, CachedFile file, int count) {
    file.extended(request.offset() + count);
    if (!request.response().transferred(count)) {
      files.ignored(request.inode());
    }
  }

  /** Whether an append lies elsewhere in the file than in the pages. */
  private boolean isMisplaced(KernelFiles.Write write, ShortReads.Origin origin) {
    IoRequest request = write.request();
    if (!OpenFlags.has(write.flags(), O_APPEND)) {
      return false;
    }
    try {
      // Without a lease the size would cost a query, and the pages go anyway.
      return mayBeStale(write, origin)
          || vfs.getAttributes(request.inode()).size() != request.end();
    } catch (FsException e) {
      LOG.debug("the place of an append is not known: {}", e.getMessage());
      return true;
    }
  }

  /** Whether no lease has covered the written pages while the request was on its way here. */
  private boolean mayBeStale(KernelFiles.Write write, ShortReads.Origin origin) {
    InodeId inode = write.request().inode();
    return !vfs.mayKeepContent(inode, origin.receivedNanos() - ShortReads.SETTLE_NANOS);
  }

  private void afterFailure(KernelFiles.Write write, CachedFile file) {
    IoRequest request = write.request();
    if (takeLostPages(request.file())) {
      dropAround(request, file, PageSet.ALL, false);
    }
    if (OpenFlags.has(write.flags(), O_DIRECT) && file.pages.mayExceedSize(request.end())) {
      keepEnd(request.inode(), file);
    }
  }

  /** After a failed O_DIRECT write beyond its cached size, the kernel truncates to that size. */
  private void keepEnd(InodeId inode, CachedFile file) {
    try {
      long size = vfs.getAttributes(inode).size();
      if (file.pages.mayExceedSize(size)) {
        kernel.raiseSizeOutsideRead(inode, size, false);
      }
    } catch (FsException e) {
      LOG.warn("the kernel may truncate inode {} to a stale size: {}", inode, e.getMessage());
    }
  }

  /** Runs a call that reports lost writes, whose bytes the pages must then not show. */
  void reportLosses(Vfs.OpenFile handle, Runnable call) {
    try {
      call.run();
    } catch (FsException e) {
      if (takeLostPages(handle)) {
        kernel.dropBriefly(handle.inode(), 0, PageSet.END);
      }
      throw e;
    }
  }

  /** The next open invalidates them too, in case the caller's invalidation does not end. */
  private boolean takeLostPages(Vfs.OpenFile handle) {
    boolean areLost = vfs.takeLostPages(handle);
    if (areLost) {
      policy.mayBeStale(handle.inode());
    }
    return areLost;
  }

  /**
   * Before the response to a change: raises the kernel's size if another mount has extended the
   * file. The next read would ask for it, but the kernel ignores the answer if a recall overtakes
   * it, and near a quota a recall follows each change at once.
   *
   * @param end up to here the kernel extends its size by itself
   * @param lockedEnd the end of the page that the request may have locked, or 0
   */
  void refreshSize(Vfs.OpenFile handle, CachedFile file, long end, long lockedEnd) {
    long size = vfs.lastKnownSize(handle);
    if (size > end && file.pages.mayExceedSize(size)) {
      kernel.raiseSizeOutsideRead(handle.inode(), size, size <= lockedEnd);
    }
  }

  /** Before the response to a change that has no page locked. */
  void dropExposed(InodeId inode, CachedFile file) {
    for (Range range : file.pages.exposedRanges()) {
      kernel.dropBriefly(inode, range.from(), range.to());
    }
  }

  private void dropExposed(CachedFile file, IoRequest write) {
    for (Range range : file.pages.exposedRanges()) {
      dropAround(write, file, range, false);
    }
  }

  /**
   * Invalidates a range without waiting for the lock that the write may hold on its last page.
   *
   * @param isCached see {@link KernelNotifier#dropOwnPage}
   */
  private void dropAround(IoRequest write, CachedFile file, Range range, boolean isCached) {
    InodeId inode = write.inode();
    long from = range.from();
    long to = range.to();
    long last = PageSet.floor(write.end() - 1);
    long next = PageSet.ceiling(write.end());
    kernel.dropBriefly(inode, from, Math.min(to, last));
    kernel.dropBriefly(inode, Math.max(from, next), to);
    // In this order: a read marks its pages as filled before it ends.
    if (from < next && last < to && (file.fills.isFilling(last) || file.pages.mayBeFilled(last))) {
      kernel.dropOwnPage(inode, last, isCached);
    }
  }
}
