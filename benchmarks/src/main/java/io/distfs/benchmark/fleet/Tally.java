package io.distfs.benchmark.fleet;

import io.distfs.shared.error.FsException;
import io.distfs.shared.workload.Latencies;
import java.util.Arrays;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts and times the operations of one phase. Thread-safe. */
final class Tally {
  private static final Logger LOG = LoggerFactory.getLogger(Tally.class);

  /** More than the largest fleet performs in a phase. */
  private static final int OPERATIONS_MAX = 1 << 20;

  private final Latencies latencies = new Latencies(OPERATIONS_MAX);
  private int errors;

  /** The operations include those that failed. */
  record Total(long operations, long errors, long p99Nanos) {
    static Total parse(String line) {
      long[] fields = Arrays.stream(line.split(" ")).mapToLong(Long::parseLong).toArray();
      return new Total(fields[0], fields[1], fields[2]);
    }

    String line() {
      return operations + " " + errors + " " + p99Nanos;
    }
  }

  void time(Runnable operation) {
    long startNanos = System.nanoTime();
    try {
      operation.run();
      add(startNanos, 0);
    } catch (FsException e) {
      LOG.error("an operation failed", e);
      add(startNanos, 1);
    }
  }

  private synchronized void add(long startNanos, int failures) {
    if (!latencies.add(System.nanoTime() - startNanos)) {
      throw new IllegalStateException("more than " + OPERATIONS_MAX + " operations");
    }
    errors += failures;
  }

  synchronized Total total() {
    return new Total(latencies.count(), errors, latencies.percentile(99));
  }
}
