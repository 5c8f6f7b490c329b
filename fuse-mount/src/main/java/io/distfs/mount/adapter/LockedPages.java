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
public final class LockedPages implements InvalidationListener {
  private final Vfs vfs;
  private final PageCachePolicy policy;
  private final KernelCache kernel;
  private final LeasedKernel leased;

  /** How the kernel is told. */
  public interface KernelCache {
    /** Has the kernel drop attributes, and maybe pages; returns when it has. */
    void drop(InodeId inode, boolean pagesToo);

    /** Has the kernel look a name up before it believes it again, if it can be told so. */
    default void expire(InodeId parent, FileName name) {}

    /** Has the kernel ask for the attributes of an open file before it believes them again. */
    void attributesChanged(InodeId inode);
  }

  /** Of the files of a filesystem. */
  public LockedPages(Vfs vfs, PageCachePolicy policy, KernelCache kernel, LeasedKernel leased) {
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
    leased.awaitReads(inode);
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
