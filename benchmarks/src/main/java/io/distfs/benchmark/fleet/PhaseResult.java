package io.distfs.benchmark.fleet;

import java.util.Locale;
import java.util.Map;

/**
 * What one phase has cost.
 *
 * @param errors the failed operations, those of the light client included
 * @param elections the Raft terms that began
 * @param lightFiles how many files the light client has created and fsynced meanwhile
 * @param commands those of the light client included
 * @param requests by kind, those that all servers received, from their peers too
 * @param leaderCpuMillis of the server that leads at the end
 * @param leaderResidentBytes at the end, without mapped files
 */
public record PhaseResult(
    int clients,
    String phase,
    long millis,
    long operations,
    long errors,
    long elections,
    double p99Millis,
    long lightFiles,
    double lightP99Millis,
    long commands,
    Map<String, Long> requests,
    long leaderCpuMillis,
    long leaderResidentBytes) {
  /** The titles of {@link #row}. */
  public static final String HEADER =
      "clients  phase       seconds  operations  errors  elections   p99 ms  light files  light p99 ms  commands/op  requests/op  CPU ms/op  memory MiB";

  /** Whether no operation failed, and the leader changed only because it was killed. */
  public boolean passed() {
    return errors == 0 && (elections == 0 || phase.equals(Phase.FAILOVER.label()));
  }

  /** A line of the table. */
  public String row() {
    double each = Math.max(1, operations);
    return String.format(
        Locale.ROOT,
        "%7d  %-10s %8.1f %11d %7d %10d %8.1f %12d %13.1f %12.3f %12.2f %10.2f %11d",
        clients,
        phase,
        millis / 1e3,
        operations,
        errors,
        elections,
        p99Millis,
        lightFiles,
        lightP99Millis,
        commands / each,
        requests.values().stream().mapToLong(Long::longValue).sum() / each,
        leaderCpuMillis / each,
        leaderResidentBytes >> 20);
  }
}
