package io.distfs.mount.pagecache;

import io.distfs.client.vfs.InvalidationListener;
import io.distfs.client.vfs.Vfs;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;

/**
 * A lock brings what others wrote under it: what the kernel has cached of its file is dropped when
 * one is granted, unless nobody else has changed the file since. Then its pages stay: others write
 * to them now. Thread-safe.
 */
final class LockedPages implements InvalidationListener {
  private static final int UNKNOWN_THREAD = 0;

  private final Vfs vfs;
  private final PageCachePolicy policy;
  private final KernelNotifier kernel;
  private final LeasedKernel leased;
  private final PageReads reads;
  private final CachedFiles files;

  /** Of the files of a filesystem. */
  LockedPages(
      Vfs vfs,
      PageCachePolicy policy,
      KernelNotifier kernel,
      LeasedKernel leased,
      PageReads reads,
      CachedFiles files) {
    this.files = files;
    this.reads = reads;
    this.leased = leased;
    this.vfs = vfs;
    this.policy = policy;
    this.kernel = kernel;
  }

  @Override
  public void invalidated(InodeId inode, boolean isLost) {
    CachedFile file = files.find(inode);
    if (file != null) {
      file.shielded.awaitBeforeInvalidation();
    }
    Attributes now = vfs.getAttributes(inode);
    if (!isLost && policy.isCurrent(now)) {
      kernel.attributesChanged(inode);
    } else {
      policy.dropping(now);
      kernel.drop(inode, true);
      policy.dropped(now);
    }
    raiseSize(inode, now.size());
  }

  /**
   * Brings the kernel's size up to what another mount has written. A read would ask for it, but the
   * kernel ignores the response if an invalidation overtakes it, and every other program's lock
   * sends one. The read would then end at the old size. A stat(2) could return that size too, while
   * another thread applies the new attributes.
   */
  private void raiseSize(InodeId inode, long size) {
    CachedFile file = files.find(inode);
    // A change in flight may be what has extended the file, and it raises the size itself.
    if (file == null || file.ask(ShortReads::hasChanges) || !file.pages.mayExceedSize(size)) {
      return;
    }
    file.pending.awaitBeforeAttributes(UNKNOWN_THREAD, size);
    // Unlike attributes, the notification would leave the padding of the old last page in place.
    kernel.dropBriefly(inode, file.pages.summary().sizeMin(), PageSet.END);
    kernel.raiseSizeOutsideRead(inode, size, false);
    long sizeNow = vfs.getAttributes(inode).size();
    if (sizeNow < size) {
      kernel.dropBriefly(inode, sizeNow, PageSet.END); // the padding of a truncation meanwhile
    }
  }

  @Override
  public boolean takesRecalls() {
    return true;
  }

  @Override
  public void beforeRecall(InodeId inode) {
    reads.awaitReads(inode);
  }

  @Override
  public long recalled(InodeId inode) {
    return leased.recalled(inode);
  }

  @Override
  public OptionalLong attributesRecalled(InodeId inode) {
    return leased.attributesRecalled(inode);
  }

  @Override
  public Set<InodeId> entriesRecalled(List<InodeId> inodes) {
    return leased.entriesRecalled(inodes);
  }

  @Override
  public void doubted(InodeId inode, boolean contentToo) {
    if (contentToo) {
      policy.mayBeStale(inode);
    }
    kernel.drop(inode, contentToo);
  }

  @Override
  public void doubted(InodeId parent, FileName name) {
    kernel.expire(parent, name);
  }
}
