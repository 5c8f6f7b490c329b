package io.distfs.mount.adapter;

import io.distfs.shared.id.InodeId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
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

  private final KilledCallers killed;

  public BlockedCaller(KilledCallers killed) {
    this.killed = killed;
  }

  @Override
  public boolean mayBeFaulting(int thread, InodeId inode) {
    if (thread == 0) {
      return true;
    }
    Path task = Path.of("/proc", Integer.toString(thread));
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
      LOG.debug("thread {} cannot be inspected: {}", thread, e.toString());
      return Files.exists(task);
    }
  }

  /**
   * By proc_pid_wchan(5). The names vary with version and inlining: {@code folio_wait_bit_common}
   * or {@code wait_on_page_bit}, and {@code request_wait_answer} or {@code fuse_simple_request}.
   */
  @Override
  public Sleep sleepOf(int thread) {
    if (thread == 0) {
      return Sleep.UNKNOWN;
    }
    try {
      return sleepIn(Files.readString(Path.of("/proc", Integer.toString(thread), "wchan")));
    } catch (IOException e) {
      LOG.debug("thread {} cannot be inspected: {}", thread, e.toString());
      return Sleep.UNKNOWN;
    }
  }

  static Sleep sleepIn(String function) {
    if (function.contains("request_wait") || function.contains("fuse")) {
      return Sleep.ON_A_RESPONSE;
    }
    return function.contains("_wait_bit") || function.contains("page_bit")
        ? Sleep.ON_A_PAGE
        : Sleep.UNKNOWN;
  }

  /** By proc_pid_stat(5) and sched-stats.rst. Unlike wchan, these need no ptrace permission. */
  @Override
  public Progress progressOf(int thread) {
    if (thread == 0) {
      return Progress.UNKNOWN;
    }
    Path task = Path.of("/proc/" + thread + "/task/" + thread);
    try {
      String stat = Files.readString(task.resolve("stat"), StandardCharsets.ISO_8859_1);
      String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
      State state =
          switch (fields[0]) {
            case "R" -> State.RUNNABLE;
            case "D" -> uninterruptibleIn(firstWord(task, "wchan"));
            default -> State.IDLE;
          };
      return new Progress(state, cpuNanos(task, fields));
    } catch (IOException e) {
      LOG.debug("thread {} cannot be inspected: {}", thread, e.toString());
      return Progress.UNKNOWN;
    }
  }

  /** The function is "0" without permission, and while the thread is still on a run queue. */
  static State uninterruptibleIn(String function) {
    return function.equals("0") || sleepIn(function) == Sleep.ON_A_PAGE
        ? State.BLOCKED
        : State.IDLE;
  }

  private static long cpuNanos(Path task, String[] stat) throws IOException {
    long nanos = Long.parseLong(firstWord(task, "schedstat"));
    return nanos > 0
        ? nanos
        : (Long.parseLong(stat[USER_TICKS]) + Long.parseLong(stat[SYSTEM_TICKS])) * TICK_NANOS;
  }

  /** "0" if the kernel is built without the file. */
  private static String firstWord(Path task, String name) throws IOException {
    Path file = task.resolve(name);
    return Files.exists(file) ? Files.readString(file).split(" ", -1)[0] : "0";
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
