package io.distfs.benchmark.fleet;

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
    return value("raft_is_leader") == 1;
  }

  long term() {
    return value("raft_term");
  }

  long commands() {
    return value("commit_commands_total");
  }

  /** Those that it has served, by kind. */
  Map<String, Long> requests() {
    return REQUESTS
        .matcher(metrics)
        .results()
        .collect(Collectors.toMap(found -> found.group(1), found -> parse(found.group(2))));
  }

  private long value(String name) {
    String prefix = "distfs_" + name + " ";
    return metrics
        .lines()
        .filter(line -> line.startsWith(prefix))
        .map(line -> parse(line.substring(prefix.length())))
        .findAny()
        .orElseThrow(() -> new IllegalStateException("no metric " + name));
  }

  private static long parse(String number) {
    return (long) Double.parseDouble(number);
  }
}
