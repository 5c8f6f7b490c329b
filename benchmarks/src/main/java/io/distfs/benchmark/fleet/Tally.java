package io.distfs.benchmark.fleet;

import io.distfs.shared.error.FsException;
import io.distfs.shared.workload.Latencies;
import java.util.Arrays;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts and times the operations of one phase. Thread-safe. */
final class Tally {
  private static final Logger LOG = LoggerFactory.getLogger(Tally.class);

  /** Lock-free: hundreds of threads would queue behind a lock's preempted holder. */
  private final Queue<Long> nanos = new ConcurrentLinkedQueue<>();

  private final AtomicLong errors = new AtomicLong();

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

    } catch (FsException e) {
      LOG.error("an operation failed", e);
      errors.incrementAndGet();
    }
    nanos.add(System.nanoTime() - startNanos);
  }

  /** Once all operations have ended. */
  Total total() {
    Latencies latencies = new Latencies(nanos.size());
    nanos.forEach(latencies::add);
    return new Total(latencies.count(), errors.get(), latencies.percentile(99));
  }
}
