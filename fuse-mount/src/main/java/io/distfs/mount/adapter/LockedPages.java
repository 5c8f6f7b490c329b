package io.distfs.mount.adapter;

import io.distfs.client.vfs.InvalidationListener;
import io.distfs.client.vfs.Vfs;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import java.util.OptionalLong;

/**
 * A lock brings what others wrote under it: what the kernel has cached of its file is dropped when
 * one is granted, unless nobody else has changed the file since. Then its pages stay: others write
 * to them now. Thread-safe.
 */
final class LockedPages implements InvalidationListener {
  private final Vfs vfs;
  private final PageCachePolicy policy;
  private final KernelNotifier kernel;
  private final LeasedKernel leased;
  private final PageReads reads;

  /** Of the files of a filesystem. */
  LockedPages(
      Vfs vfs,
      PageCachePolicy policy,
      KernelNotifier kernel,
      LeasedKernel leased,
      PageReads reads) {
    this.reads = reads;
    this.leased = leased;
    this.vfs = vfs;
    this.policy = policy;
    this.kernel = kernel;
  }

  @Override
  public void invalidated(InodeId inode, boolean isLost) {
    Attributes now = vfs.getAttributes(inode);
    if (!isLost && policy.isCurrent(now)) {
      kernel.attributesChanged(inode);
    } else {
      policy.dropping(now);
      kernel.drop(inode, true);
      policy.dropped(now);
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
