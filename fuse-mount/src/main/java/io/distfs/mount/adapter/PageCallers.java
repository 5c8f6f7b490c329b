package io.distfs.mount.adapter;

import io.distfs.shared.id.InodeId;

/** What can be learned about the threads that wait for pages. Thread-safe. */
public interface PageCallers {
  /** False only if the thread has ended, or is in a system call on that file. */
  boolean mayBeFaulting(int thread, InodeId inode);

  /** Where the thread sleeps whose read of one page has no response yet. */
  Sleep sleepOf(int thread);

  /** FUSE sends the same request for readahead and for a page that its caller reads itself. */
  enum Sleep {
    /** So the request is readahead, and an error makes the kernel repeat it. */
    ON_A_PAGE,
    /** So the thread may get an error itself. */
    ON_A_RESPONSE,
    UNKNOWN
  }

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
