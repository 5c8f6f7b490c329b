package io.distfs.benchmark.fleet;

import java.time.Duration;

/** The metrics and resources of one server at one moment. */
record ServerSample(String metrics, Duration cpu, long residentBytes) {
  /** The sum of the series that begin so after {@code distfs_}, and contain the label. */
  private double sum(String name, String label) {
    return metrics
        .lines()
        .filter(line -> line.startsWith("distfs_" + name) && line.contains(label))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
        .sum();
  }

  boolean isLeader() {
    return sum("raft_is_leader ", "") == 1;
  }

  long term() {
    return (long) sum("raft_term ", "");
  }

  long commands() {
    return (long) sum("commit_commands_total ", "");
  }

  long requests() {
    return (long) sum("rpc_duration_seconds_count{", "side=\"server\"");
  }
}
