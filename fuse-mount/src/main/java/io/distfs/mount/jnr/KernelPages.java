package io.distfs.mount.jnr;

import static io.distfs.mount.adapter.LeasedKernel.Invalidation.ATTRIBUTES_ONLY;

import io.distfs.mount.adapter.DirectoryNodes;
import io.distfs.mount.adapter.LockedPages;
import io.distfs.shared.error.Errno;
import io.distfs.shared.id.InodeId;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has the kernel drop a file's attributes and pages. Pages never from a worker thread: the kernel
 * may wait for the answer to a read of such a page first. Thread-safe.
 */
final class KernelPages implements LockedPages.KernelCache {
  private static final Logger LOG = LoggerFactory.getLogger(KernelPages.class);

  private final LibFuse fuse;
  private final long channel;
  private final DirectoryNodes nodes;
  private final ReentrantReadWriteLock open = new ReentrantReadWriteLock();
  private boolean closed;

  KernelPages(LibFuse fuse, long channel, DirectoryNodes nodes) {
    this.nodes = nodes;
    this.fuse = fuse;
    this.channel = channel;
  }

  LibFuse fuse() {
    return fuse;
  }

  DirectoryNodes nodes() {
    return nodes;
  }

  @Override
  public void drop(InodeId inode, boolean pagesToo) {
    boolean _ = send(inode, pagesToo ? 0 : ATTRIBUTES_ONLY, 0);
  }

  /** {@inheritDoc} May be called by a worker: no page is waited for. */
  @Override
  public void attributesChanged(InodeId inode) {
    boolean _ = send(inode, ATTRIBUTES_ONLY, 0);
  }

  /** See {@link io.distfs.mount.adapter.LeasedKernel.Invalidation}. */
  boolean send(InodeId inode, long offset, long length) {
    return nodes.notifyEach(inode, node -> invalidate(node, offset, length));
  }

  private boolean invalidate(long node, long offset, long length) {
    int result;
    open.readLock().lock();
    try {
      result = closed ? 0 : fuse.fuse_lowlevel_notify_inval_inode(channel, node, offset, length);
    } finally {
      open.readLock().unlock();
    }
    if (result != 0 && result != -Errno.ENOENT.number()) {
      LOG.warn(
          "the kernel kept its pages of inode {}: {}", nodes.ids().inode(node), Errno.of(-result));
    }
    return result == 0;
  }

  /** Before the channel is freed: the client outlives it, and may still have something to tell. */
  void close() {
    open.writeLock().lock();
    try {
      closed = true;
    } finally {
      open.writeLock().unlock();
    }
  }
}
