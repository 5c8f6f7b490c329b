package io.distfs.benchmark.mount;

import io.distfs.shared.proc.ProcessFiles;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * One reading of the CPU time of all processes in this PID namespace, in steps of 10 ms each.
 *
 * @param childrenMillis that of the commands that this process has run to their end
 */
record ProcessCpu(Map<ProcessHandle, Long> millis, long childrenMillis) {

  static ProcessCpu now() throws IOException {
    long childrenNanos =
        ProcessFiles.of(ProcessHandle.current().pid()).blocking().stat().childrenCpuNanos();
    return new ProcessCpu(
        ProcessHandle.allProcesses().collect(Collectors.toMap(each -> each, ProcessCpu::millisOf)),
        TimeUnit.NANOSECONDS.toMillis(childrenNanos));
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
