package io.distfs.benchmark.fleet;

import io.distfs.benchmark.cluster.ServerReadings;
import java.time.Duration;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The metrics and resources of one server at one moment. */
record ServerSample(String metrics, Duration cpu, long residentBytes) {
  private static final Pattern REQUESTS =
      Pattern.compile(
          "^distfs_rpc_duration_seconds_count\\{kind=\"(\\w+)\",side=\"server\"} (\\S+)",
          Pattern.MULTILINE);

  boolean isLeader() {
    return ServerReadings.metric(metrics, "raft_is_leader").orElseThrow() == 1;
  }

  long term() {
    return (long) ServerReadings.metric(metrics, "raft_term").orElseThrow();
  }

  long commands() {
    return (long) ServerReadings.metric(metrics, "commit_commands_total").orElseThrow();
  }

  /** Those that it has served, by kind. */
  Map<String, Long> requests() {
    return REQUESTS
        .matcher(metrics)
        .results()
        .collect(Collectors.toMap(found -> found.group(1), found -> parse(found.group(2))));
  }

  private static long parse(String number) {
    return (long) Double.parseDouble(number);
  }
}
