package io.distfs.mount.pagecache;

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

  /** Evidence of whether a thread has processed its last response, which FUSE does not tell. */
  Progress progressOf(int thread);

  /**
   * True only if the thread has ended, is stopped or sleeps interruptibly. It does none of these
   * while it processes a response.
   */
  boolean isAtRest(int thread);

  /** What a thread is doing, and the processor time that it has used. */
  record Progress(State state, long cpuNanos) {
    public static final Progress UNKNOWN = new Progress(State.UNKNOWN, 0);

    /** Processing a response takes microseconds. */
    private static final long RESPONSE_CPU_NANOS = 1_000_000;

    boolean hasRunSince(Progress earlier) {
      return cpuNanos - earlier.cpuNanos >= RESPONSE_CPU_NANOS;
    }
  }

  /** The scheduler's view of a thread. */
  enum State {
    RUNNABLE,
    /** It may be waiting for the lock of a page. */
    BLOCKED,
    /** It waits for something else. */
    IDLE,
    /** It is invisible, or has ended. */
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
