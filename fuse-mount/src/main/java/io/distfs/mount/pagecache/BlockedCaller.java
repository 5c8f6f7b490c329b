package io.distfs.mount.pagecache;

import io.distfs.mount.adapter.KilledCallers;
import io.distfs.mount.adapter.ProcReads;
import io.distfs.shared.id.InodeId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Supplier;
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

  // Fields of proc_pid_stat(5), counted from the state.
  private static final int USER_TICKS = 11;
  private static final int SYSTEM_TICKS = 12;
  private static final long TICK_NANOS = 10_000_000;

  /** For what {@link ProcReads} guards. A read takes microseconds, unless the thread is in exec. */
  private static final Duration READ_LIMIT = Duration.ofMillis(200);

  /** The kernel's word for a value that it does not show. */
  private static final String HIDDEN = "0";

  private static final String STATE = "\nState:\t";

  private final KilledCallers killed;
  private final Path proc;

  public BlockedCaller(KilledCallers killed) {
    this(killed, Path.of("/proc"));
  }

  BlockedCaller(KilledCallers killed, Path proc) {
    this.killed = killed;
    this.proc = proc;
  }

  private Path taskOf(int thread) {
    return proc.resolve(thread + "/task/" + thread);
  }

  @Override
  public boolean mayBeFaulting(int thread, InodeId inode) {
    Path task = taskOf(thread);
    return thread == 0
        || ProcReads.within(READ_LIMIT, task, () -> mayBeFaulting(task, inode), true);
  }

  private static boolean mayBeFaulting(Path task, InodeId inode) {
    try {
      // "NUMBER ARGUMENTS... SP PC" in a system call, "-1 SP PC" outside one, or "running"
      String[] fields = Files.readString(task.resolve("syscall")).strip().split(" ", -1);
      for (int i = 1; i <= DESCRIPTOR_ARGUMENTS && i < fields.length; i++) {
        long argument = Long.parseUnsignedLong(fields[i].substring("0x".length()), 16);
        Path descriptor = task.resolve("fdinfo/" + argument);
        if (Files.exists(descriptor)
            && Files.readAllLines(descriptor)
                .contains("ino:\t" + Long.toUnsignedString(inode.value()))) {
          return false;
        }
      }
      return true;
    } catch (IOException e) {
      LOG.debug("thread {} cannot be inspected: {}", task, e.toString());
      return Files.exists(task);
    }
  }

  /**
   * By proc_pid_wchan(5). The names vary with version and inlining: {@code folio_wait_bit_common}
   * or {@code wait_on_page_bit}, and {@code request_wait_answer} or {@code fuse_simple_request}.
   */
  @Override
  public Sleep sleepOf(int thread) {
    return thread == 0 ? Sleep.UNKNOWN : sleepIn(guarded(taskOf(thread), "wchan"));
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
    Path task = taskOf(thread);
    try {
      String status = text(task, "status");
      State state =
          switch (status.charAt(status.indexOf(STATE) + STATE.length())) {
            case 'R' -> State.RUNNABLE;
            case 'D' -> uninterruptibleIn(guarded(task, "wchan"));
            default -> State.IDLE;
          };
      return new Progress(state, cpuNanos(task));
    } catch (IOException e) {
      LOG.debug("thread {} cannot be inspected: {}", thread, e.toString());
      return Progress.UNKNOWN;
    }
  }

  /** The function is "0" without permission, and while the thread is still on a run queue. */
  static State uninterruptibleIn(String function) {
    return function.equals(HIDDEN) || sleepIn(function) == Sleep.ON_A_PAGE
        ? State.BLOCKED
        : State.IDLE;
  }

  /** A kernel may be built without schedstat. */
  private static long cpuNanos(Path task) throws IOException {
    long nanos =
        Files.exists(task.resolve("schedstat"))
            ? Long.parseLong(text(task, "schedstat").split(" ", -1)[0])
            : 0;
    if (nanos > 0) {
      return nanos;
    }
    String stat = guarded(task, "stat");
    if (stat.equals(HIDDEN)) {
      return 0;
    }
    String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
    return (Long.parseLong(fields[USER_TICKS]) + Long.parseLong(fields[SYSTEM_TICKS])) * TICK_NANOS;
  }

  /** {@link #HIDDEN} if the file cannot be read in time, or at all. */
  private static String guarded(Path task, String name) {
    Supplier<String> read =
        () -> {
          try {
            return text(task, name);
          } catch (IOException e) {
            LOG.debug("thread {} cannot be inspected: {}", task, e.toString());
            return HIDDEN;
          }
        };
    return ProcReads.within(READ_LIMIT, task, read, HIDDEN);
  }

  private static String text(Path task, String name) throws IOException {
    return Files.readString(task.resolve(name), StandardCharsets.ISO_8859_1);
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
