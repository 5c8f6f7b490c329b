package io.distfs.benchmark.mount;

import io.distfs.shared.workload.Report;
import java.io.IOException;
import java.io.PrintStream;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Prints one JSON line per figure, and the costs of each workload. Confined to one thread. */
public final class JsonReport implements Report {
  private static final double MICROS_PER_MILLI = 1000;

  private final String label;
  private final Set<String> counted;
  private final PrintStream out;
  private @Nullable ProcessCpu cpuAtBegin;
  private @Nullable PerfCounters counters;

  /**
   * Figures under this label, to this stream.
   *
   * @param counted the workloads whose context switches and system calls are reported too
   */
  public JsonReport(String label, Set<String> counted, PrintStream out) {
    this.label = label;
    this.counted = counted;
    this.out = out;
  }

  @Override
  public long begin(String workload) throws IOException {
    counters = counted.contains(workload) ? PerfCounters.start() : null;
    cpuAtBegin = ProcessCpu.now();
    return System.nanoTime();
  }

  @Override
  public void end(String workload, double count, String operation) throws IOException {
    if (cpuAtBegin == null) {
      return; // it ran beside another workload, which has the costs of both
    }
    double micros = ProcessCpu.now().millisSince(cpuAtBegin) * MICROS_PER_MILLI;
    cpuAtBegin = null;
    figure(workload, micros / count, "CPU us per " + operation);
    if (counters != null) {
      PerfCounters.Counts counts = counters.stop();
      figure(workload, counts.switches() / count, "switches per " + operation);
      figure(workload, counts.systemCalls() / count, "system calls per " + operation);
    }
  }

  /** A workload that did not finish. */
  public void failed(String workload, Exception why) {
    if (counters != null) {
      counters.perf().destroy();
    }
    out.println(
        "{\"workload\":\""
            + workload
            + "\",\"label\":\""
            + label
            + "\",\"value\":null,\"error\":\""
            + String.valueOf(why).replace('\\', '/').replace('"', '\'').replace('\n', ' ')
            + "\"}");
    out.flush();
  }

  @Override
  public void figure(String workload, double value, String unit) {
    out.println(
        String.format(
            Locale.ROOT,
            "{\"workload\":\"%s\",\"label\":\"%s\",\"value\":%.4g,\"unit\":\"%s\"}",
            workload,
            label,
            value,
            unit));
    out.flush();
  }
}
