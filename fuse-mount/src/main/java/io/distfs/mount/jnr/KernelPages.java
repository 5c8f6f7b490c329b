package io.distfs.mount.jnr;

import io.distfs.mount.adapter.DirectoryNodes;
import io.distfs.mount.pagecache.KernelCache;
import io.distfs.mount.pagecache.SizeNotification;
import io.distfs.shared.error.Errno;
import io.distfs.shared.id.InodeId;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends notifications through libfuse, until its channel is freed. Thread-safe. */
final class KernelPages implements KernelCache {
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

  DirectoryNodes nodes() {
    return nodes;
  }

  @Override
  public boolean invalidate(InodeId inode, long offset, long length) {
    return nodes.notifyEach(inode, node -> invalidate(node, offset, length));
  }

  @Override
  public boolean raiseSize(InodeId inode, long size) {
    open.readLock().lock();
    try {
      return !closed
          && nodes.notifyEach(
              inode, node -> SizeNotification.send(fuse.fuse_chan_fd(channel), node, size));
    } finally {
      open.readLock().unlock();
    }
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
