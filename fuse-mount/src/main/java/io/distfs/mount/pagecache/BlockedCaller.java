package io.distfs.mount.pagecache;

import io.distfs.mount.adapter.KilledCallers;
import io.distfs.mount.adapter.ProcReads;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.proc.BlockingFiles;
import io.distfs.shared.proc.ProcessFiles;
import java.io.IOException;
import java.time.Duration;
import java.util.function.IntFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells a page fault from read(2). FUSE sends the same request for both, but an error kills the
 * first caller with SIGBUS and is an ordinary result for the second. See proc_pid_syscall(5).
 */
public final class BlockedCaller implements PageCallers {
  private static final Logger LOG = LoggerFactory.getLogger(BlockedCaller.class);

  /** Every system call that reads a file has its descriptor first, except sendfile(2): second. */
  private static final int DESCRIPTOR_ARGUMENTS = 2;

  /** For what {@link ProcReads} guards. A read takes microseconds, unless the thread is in exec. */
  private static final Duration READ_LIMIT = Duration.ofMillis(200);

  /** The kernel's word for a value that it does not show. */
  private static final String HIDDEN = "0";

  private static final int INIT = 1;

  private final KilledCallers killed;
  private final IntFunction<ProcessFiles> threads;

  public BlockedCaller(KilledCallers killed) {
    this(killed, ProcessFiles::ofThread);
  }

  BlockedCaller(KilledCallers killed, IntFunction<ProcessFiles> threads) {
    this.killed = killed;
    this.threads = threads;
  }

  @Override
  public boolean mayBeFaulting(int thread, InodeId inode) {
    ProcessFiles task = threads.apply(thread);
    return thread == 0
        || ProcReads.within(READ_LIMIT, task, files -> mayBeFaulting(task, files, inode), true);
  }

  private static boolean mayBeFaulting(ProcessFiles task, BlockingFiles files, InodeId inode) {
    try {
      for (long argument :
          files.systemCallArguments().stream().limit(DESCRIPTOR_ARGUMENTS).toList()) {
        if (files.hasOpen(argument, inode.value())) {
          return false;
        }
      }
      return true;
    } catch (IOException e) {
      LOG.debug("thread {} cannot be inspected: {}", task.directory(), e.toString());
      return task.exists();
    }
  }

  /**
   * By proc_pid_wchan(5). The names vary with version and inlining: {@code folio_wait_bit_common}
   * or {@code wait_on_page_bit}, and {@code request_wait_answer} or {@code fuse_simple_request}.
   */
  @Override
  public Sleep sleepOf(int thread) {
    return thread == 0 ? Sleep.UNKNOWN : sleepIn(waitChannel(threads.apply(thread)));
  }

  static Sleep sleepIn(String function) {
    if (function.contains("request_wait") || function.contains("fuse")) {
      return Sleep.ON_A_RESPONSE;
    }
    return function.contains("_wait_bit") || function.contains("page_bit")
        ? Sleep.ON_A_PAGE
        : Sleep.UNKNOWN;
  }

  /** By proc_pid_status(5) and sched-stats.rst. Unlike wchan, these need no ptrace permission. */
  @Override
  public Progress progressOf(int thread) {
    if (thread == 0) {
      return Progress.UNKNOWN;
    }
    ProcessFiles task = threads.apply(thread);
    try {
      State state =
          switch (task.status().state()) {
            case 'R' -> State.RUNNABLE;
            case 'D' -> uninterruptibleIn(waitChannel(task));
            default -> State.IDLE;
          };
      return new Progress(state, cpuNanos(task));
    } catch (IOException e) {
      LOG.debug("thread {} cannot be inspected: {}", thread, e.toString());
      return Progress.UNKNOWN;
    }
  }

  @Override
  public boolean isAtRest(int thread) {
    if (thread == 0) {
      return false;
    }
    ProcessFiles task = threads.apply(thread);
    try {
      char state = task.status().state();
      return state != 'R' && state != 'D';
    } catch (IOException e) {
      LOG.debug("thread {} cannot be inspected: {}", thread, e.toString());
      // With hidepid, other users' threads are missing too, and init is one of them.
      return !task.exists() && threads.apply(INIT).exists();
    }
  }

  /** The function is "0" without permission, and while the thread is still on a run queue. */
  static State uninterruptibleIn(String function) {
    return function.equals(HIDDEN) || sleepIn(function) == Sleep.ON_A_PAGE
        ? State.BLOCKED
        : State.IDLE;
  }

  /** A kernel may be built without schedstat. */
  private static long cpuNanos(ProcessFiles task) throws IOException {
    long nanos = task.scheduledNanos();
    return nanos > 0
        ? nanos
        : ProcReads.within(READ_LIMIT, task, files -> files.stat().cpuNanos(), 0L);
  }

  private static String waitChannel(ProcessFiles task) {
    return ProcReads.within(READ_LIMIT, task, BlockingFiles::waitChannel, HIDDEN);
  }

  @Override
  public Watch watch(long unique, int thread) {
    KilledCallers.Slot slot = killed.slot();
    slot.begin(unique, thread, KilledCallers.Asks.FOR_A_PAGE);
    return new Watch() {
      @Override
      public boolean isAbandoned() {
        return slot.isAbandoned();
      }

      @Override
      public void close() {
        killed.remove(slot);
      }
    };
  }
}
