package io.distfs.benchmark.mount;

import io.distfs.shared.proc.ProcessFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * One reading of the CPU time of all processes in this PID namespace, in steps of 10 ms each.
 *
 * @param childrenMillis that of the commands that this process has run to their end
 */
record ProcessCpu(Map<ProcessHandle, Long> millis, long childrenMillis) {
  // cutime and cstime of proc_pid_stat(5), counted from the state, which follows the name.
  private static final int CHILDREN_USER_TICKS = 13;
  private static final int CHILDREN_SYSTEM_TICKS = 14;
  private static final long TICK_MILLIS = 10;

  static ProcessCpu now() throws IOException {
    String own = Files.readString(ProcessFiles.own("stat"));
    String[] fields = own.substring(own.lastIndexOf(')') + 2).split(" ", -1);
    long ticks =
        Long.parseLong(fields[CHILDREN_USER_TICKS]) + Long.parseLong(fields[CHILDREN_SYSTEM_TICKS]);
    return new ProcessCpu(
        ProcessHandle.allProcesses().collect(Collectors.toMap(each -> each, ProcessCpu::millisOf)),
        ticks * TICK_MILLIS);
  }

  /** Subtracts by process: an unmounted daemon may exit between the readings. */
  long millisSince(ProcessCpu earlier) {
    long sum = childrenMillis - earlier.childrenMillis;
    for (var process : millis.entrySet()) {
      sum += Math.max(0, process.getValue() - earlier.millis.getOrDefault(process.getKey(), 0L));
    }
    return sum;
  }

  private static long millisOf(ProcessHandle process) {
    return process.info().totalCpuDuration().orElse(Duration.ZERO).toMillis();
  }
}
