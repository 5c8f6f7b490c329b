package io.distfs.benchmark.fleet;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** All phases, for one number of clients on a new cluster. */
public final class FleetRun {
  private final int clients;
  private final Consumer<PhaseResult> report;

  /** Each phase is reported when it ends. */
  public FleetRun(int clients, Consumer<PhaseResult> report) {
    this.clients = clients;
    this.report = report;
  }

  /** Leaves the servers' data and all logs in the directory. */
  public void run(Path directory) throws IOException, InterruptedException {
    try (JoinedServers servers = new JoinedServers();
        FleetProcess fleet = new FleetProcess(directory, clients)) {
      ClientFiles.enrol(directory, servers.start(directory));
      try (ClientFiles survivor = new ClientFiles(clients, directory)) {
        Workload.prepare(survivor, clients);

        measure(servers, fleet, survivor);
      }
    }
  }

  /** A phase begins with the samples that end the previous one, so no election escapes. */
  private void measure(JoinedServers servers, FleetProcess fleet, ClientFiles survivor)
      throws IOException, InterruptedException {
    List<ServerSample> before = servers.sample();
    for (Phase phase : Phase.values()) {
      if (phase == Phase.FAILOVER) {
        before = servers.killLeader(before);
      }
      long startNanos = System.nanoTime();
      Tally.Total total = phase == Phase.VANISH ? vanish(fleet, survivor) : fleet.run(phase);
      Duration took = Duration.ofNanos(System.nanoTime() - startNanos);
      List<ServerSample> after = servers.sample();
      report.accept(result(phase, took, total, before, after));
      if (total.errors() > 0) {
        return; // the later phases build on this one
      }
      before = after;
    }
  }

  private Tally.Total vanish(FleetProcess fleet, ClientFiles survivor) {
    fleet.kill();
    Tally tally = new Tally();
    IntStream.range(0, clients)
        .forEach(client -> tally.time(() -> Workload.collect(survivor, client)));
    return tally.total();
  }

  private PhaseResult result(
      Phase phase,
      Duration took,
      Tally.Total total,
      List<ServerSample> before,
      List<ServerSample> after)
      throws IOException {
    int leader = JoinedServers.leaderOf(after);
    return new PhaseResult(
        clients,
        phase.label(),
        took.toMillis(),
        total.operations(),
        total.errors(),
        after.get(leader).term() - before.get(leader).term(),
        total.p99Nanos() / 1e6,
        after.get(leader).commands() - before.get(leader).commands(),
        requestsBetween(before, after),
        after.get(leader).cpu().minus(before.get(leader).cpu()).toMillis(),
        after.get(leader).residentBytes());
  }

  private static Map<String, Long> requestsBetween(
      List<ServerSample> before, List<ServerSample> after) {
    Map<String, Long> counts = new TreeMap<>();
    for (ServerSample sample : after) {
      sample.requests().forEach((kind, count) -> counts.merge(kind, count, Long::sum));
    }
    for (ServerSample sample : before) {
      sample.requests().forEach((kind, count) -> counts.merge(kind, -count, Long::sum));
    }
    counts.values().removeIf(count -> count == 0);
    return counts;
  }
}
