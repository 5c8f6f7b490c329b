package io.distfs.benchmark.mount;

import io.distfs.shared.proc.ProcessFiles;
import java.io.IOException;

/**
 * CPU time of another process, as the kernel counts it in {@code /proc/PID/stat}, in units of 10
 * ms.
 *
 * @param pid the process
 */
public record ProcessCpu(long pid) {
  /** All of it so far, in microseconds. */
  long micros() throws IOException {
    return ProcessFiles.of(pid).blocking().stat().cpuNanos() / 1000;
  }
}
