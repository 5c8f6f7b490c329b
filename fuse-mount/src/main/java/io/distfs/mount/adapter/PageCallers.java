package io.distfs.mount.adapter;

import io.distfs.shared.id.InodeId;

/** What can be learned about the threads that wait for pages. Thread-safe. */
public interface PageCallers {
  /** False only if the thread has ended, or is in a system call on that file. */
  boolean mayBeFaulting(int thread, InodeId inode);

  /** True only if the thread is certainly blocked in a page fault. */
  boolean isFaulting(int thread);

  /** Frees the caller of a request that has no deadline if it is killed, until the watch ends. */
  Watch watch(long unique, int thread);

  /** The watch over one request. */
  interface Watch extends AutoCloseable {
    /** Whether the caller has been freed without its result. */
    boolean isAbandoned();

    @Override
    void close();
  }
}
