package io.distfs.benchmark.mount;

import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Context switches and system calls of all processes in this PID namespace, from perf-stat(1).
 * /proc has no count of system calls, and loses the switches of a thread that exits.
 */
record PerfCounters(Process perf) {
  record Counts(long switches, long systemCalls) {}

  /** Returns once perf counts, which it does until the input of its command ends. */
  static PerfCounters start() throws IOException {
    String pids =
        ProcessHandle.allProcesses().map(each -> "" + each.pid()).collect(Collectors.joining(","));
    String events = "context-switches,raw_syscalls:sys_enter";
    Process perf =
        new ProcessBuilder("perf", "stat", "-x,", "-e", events, "-p", pids, "sh", "-c", "echo; cat")
            .start();
    if (perf.getInputStream().read() < 0) {
      throw new IOException("perf stat does not start: " + perf.errorReader().readAllLines());
    }
    return new PerfCounters(perf);
  }

  Counts stop() throws IOException {
    perf.getOutputStream().close();
    List<String> lines = perf.errorReader().readAllLines();
    List<Long> counts =
        lines.stream()
            .filter(line -> line.matches("\\d+,.*"))
            .map(line -> Long.parseLong(line.substring(0, line.indexOf(','))))
            .toList();
    if (counts.size() != 2) {
      throw new IOException("perf stat has not counted both events: " + lines);
    }
    return new Counts(counts.getFirst(), counts.getLast());
  }
}
