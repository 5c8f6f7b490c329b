package io.distfs.shared.workload;

import java.io.IOException;

/** Receives the figures of workloads. */
@FunctionalInterface
public interface Report {
  double MEBIBYTE = 1 << 20;
  double NANOS_PER_SECOND = 1e9;
  double NANOS_PER_MILLI = 1e6;

  /** Takes one figure. */
  void figure(String workload, double value, String unit);

  /** Notes that the timed part of a workload begins; returns {@link System#nanoTime}. */
  default long begin(String workload) throws IOException {
    return System.nanoTime();
  }

  /** Notes that it has ended after so many operations, such as "MiB". */
  default void end(String workload, double count, String operation) throws IOException {}

  /** Bytes moved in so many nanoseconds, as MiB/s. */
  default void throughput(String workload, long bytes, long nanos) throws IOException {
    end(workload, bytes / MEBIBYTE, "MiB");
    figure(workload, bytes / MEBIBYTE / (nanos / NANOS_PER_SECOND), "MiB/s");
  }

  /** Things done in so many nanoseconds, as unit per second. */
  default void rate(String workload, long count, long nanos, String unit) throws IOException {
    end(workload, (double) count, "op");
    figure(workload, count / (nanos / NANOS_PER_SECOND), unit);
  }

  /** A wall-clock time. */
  default void seconds(String workload, long nanos) throws IOException {
    end(workload, 1, "run");
    figure(workload, nanos / NANOS_PER_SECOND, "s");
  }

  /** Latency percentiles and the rate of operations done one after the other. */
  default void latencies(String workload, Latencies latencies) throws IOException {
    figure(workload + "_p50", latencies.percentile(50) / NANOS_PER_MILLI, "ms");
    figure(workload + "_p99", latencies.percentile(99) / NANOS_PER_MILLI, "ms");
    figure(workload + "_max", latencies.percentile(100) / NANOS_PER_MILLI, "ms");
    rate(workload, latencies.count(), latencies.sumNanos(), "ops/s");
  }
}
