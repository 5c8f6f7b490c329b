package io.distfs.mount.pagecache;

import io.distfs.client.vfs.Vfs;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.InodeId;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps what the kernel has cached within the leases of its mount. Thread-safe. */
final class LeasedKernel {
  private static final Logger LOG = LoggerFactory.getLogger(LeasedKernel.class);

  /**
   * How long a recall waits for the commit of mapped pages. If two mounts have dirty pages, each
   * commit needs the other mount's response first.
   */
  private static final Duration WRITE_BACK_MAX = Duration.ofSeconds(1);

  /** A file up to this size is cheap to read again, so that any read of it can update atime. */
  private static final long REREAD_BYTES_MAX = 1 << 20;

  private final Vfs vfs;
  private final KernelNotifier kernel;
  private final ToldNames told;
  private final CachedFiles files;
  private final DentryExpiry dentries;
  private final ConcurrentMap<InodeId, Recalls> recalls = new ConcurrentHashMap<>();

  /** The recalls in progress for one file, and whether they made the kernel write pages back. */
  private record Recalls(int count, boolean wroteBack) {}

  LeasedKernel(
      Vfs vfs, KernelNotifier kernel, ToldNames told, CachedFiles files, DentryExpiry dentries) {
    this.vfs = vfs;
    this.kernel = kernel;
    this.told = told;
    this.files = files;
    this.dentries = dentries;
  }

  /**
   * Whether an open of unchanged content may keep the cached pages. They need a lease, and a read
   * that updates atime has to reach the mount: for that a large file loses its first and last page,
   * or all with strictatime.
   */
  boolean keepPages(Vfs.OpenFile file, long size, long sinceNanos) {
    InodeId inode = file.inode();
    if (vfs.awaitsRead(file)) {
      if (size <= REREAD_BYTES_MAX || vfs.hasStrictAccessTimes()) {
        return false;
      }
      try {
        kernel.dropPages(inode, 0, 1);
        kernel.dropPages(inode, size - 1, size);
      } catch (FsException e) {
        LOG.debug("the open invalidates all pages instead: {}", e.getMessage());
        return false;
      }
    }
    return vfs.mayKeepContent(inode, sinceNanos);
  }

  /**
   * As {@link io.distfs.client.vfs.InvalidationListener#recalled}. ETIMEDOUT if the kernel may
   * still have old pages.
   */
  long recalled(InodeId inode) {
    CachedFile file = files.find(inode);
    if (file == null) {
      // The pages are unreachable until the next open, which compares the content version.
      kernel.dropAttributesOfClosed(inode);
      return told.waitNanos(inode);
    }
    file.recalled();
    recalls.merge(
        inode, new Recalls(1, false), (old, _) -> new Recalls(old.count + 1, old.wroteBack));
    try {
      file.shielded.recall(() -> kernel.dropPages(inode, 0, PageSet.END));
    } finally {
      if (endRecall(inode)) {
        vfs.flushWriteBack(inode, WRITE_BACK_MAX);
      }
    }
    return told.waitNanos(inode);
  }

  /** As {@link io.distfs.client.vfs.InvalidationListener#attributesRecalled}. ETIMEDOUT. */
  OptionalLong attributesRecalled(InodeId inode) {
    CachedFile file = files.find(inode);
    // A shielded read needs a lease to end, and only a recall of the pages can lend it one.
    return file != null && file.shielded.isEmpty()
        ? OptionalLong.of(invalidateAttributes(inode))
        : OptionalLong.empty();
  }

  /** Returns for how many nanoseconds the kernel may still cache a dentry of the inode. */
  private long invalidateAttributes(InodeId inode) {
    kernel.drop(inode, false);
    return told.waitNanos(inode);
  }

  /** As {@link io.distfs.client.vfs.InvalidationListener#entriesRecalled}. */
  Set<InodeId> entriesRecalled(List<InodeId> inodes) {
    return dentries.expire(inodes);
  }

  /** Returns whether pages were written back meanwhile. */
  private boolean endRecall(InodeId inode) {
    Recalls left =
        Objects.requireNonNull(
            recalls.computeIfPresent(inode, (_, old) -> new Recalls(old.count - 1, old.wroteBack)));
    recalls.computeIfPresent(inode, (_, now) -> now.count == 0 ? null : now);
    return left.wroteBack;
  }

  /**
   * Whether the file's pages are being invalidated. The kernel then writes dirty ones back one at a
   * time, so each must not wait for a commit of its own.
   */
  boolean isRecalling(InodeId inode) {
    return recalls.containsKey(inode);
  }

  /** Pages went to {@link Vfs#writeBack}: a recall in progress flushes them all at its end. */
  void wroteBack(InodeId inode) {
    Recalls now = recalls.computeIfPresent(inode, (_, old) -> new Recalls(old.count, true));
    if (now == null || now.count == 0) {
      vfs.flushWriteBack(inode, WRITE_BACK_MAX);
    }
  }
}
