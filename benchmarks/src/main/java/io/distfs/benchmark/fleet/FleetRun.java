package io.distfs.benchmark.fleet;

import io.distfs.shared.runtime.Futures;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** All phases, for one number of clients on a new cluster. */
public final class FleetRun {
  private final int clients;
  private final Consumer<PhaseResult> report;

  private record Work(Duration took, Tally.Total fleet, Tally.Total light) {}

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
      try (ClientFiles survivor = new ClientFiles(clients, directory);
          LightClient light = new LightClient(new ClientFiles(clients + 1, directory))) {
        Workload.prepare(survivor, clients);
        measure(servers, fleet, survivor, light);
      }
    }
  }

  /** A phase begins with the samples that end the previous one, so no election escapes. */
  private void measure(
      JoinedServers servers, FleetProcess fleet, ClientFiles survivor, LightClient light)
      throws IOException, InterruptedException {
    List<ServerSample> before = servers.sample();
    for (Phase phase : Phase.values()) {
      if (phase == Phase.FAILOVER) {
        before = servers.killLeader(before);
      }
      Work work = perform(phase, fleet, survivor, light);
      List<ServerSample> after = servers.sample();
      report.accept(result(phase, work, before, after));
      if (work.fleet.errors() > 0) {
        return; // the later phases build on this one
      }
      before = after;
    }
  }

  private Work perform(Phase phase, FleetProcess fleet, ClientFiles survivor, LightClient light)
      throws IOException {
    CompletableFuture<Void> end = new CompletableFuture<>();
    // The costs of an idle fleet would be lost among those of the light client.
    CompletableFuture<Tally.Total> beside =
        phase == Phase.IDLE
            ? CompletableFuture.completedFuture(new Tally.Total(0, 0, 0))
            : CompletableFuture.supplyAsync(
                () -> light.workUntil(end), task -> Thread.ofPlatform().daemon().start(task));
    long startNanos = System.nanoTime();
    Tally.Total total;
    try {
      total = phase == Phase.VANISH ? vanish(fleet, survivor) : fleet.run(phase);
    } finally {
      end.complete(null);
    }
    return new Work(Duration.ofNanos(System.nanoTime() - startNanos), total, Futures.join(beside));
  }

  private Tally.Total vanish(FleetProcess fleet, ClientFiles survivor) {
    fleet.kill();
    Tally tally = new Tally();
    IntStream.range(0, clients)
        .forEach(client -> tally.time(() -> Workload.collect(survivor, client)));
    return tally.total();
  }

  private PhaseResult result(
      Phase phase, Work work, List<ServerSample> before, List<ServerSample> after)
      throws IOException {
    int leader = JoinedServers.leaderOf(after);
    return new PhaseResult(
        clients,
        phase.label(),
        work.took.toMillis(),
        work.fleet.operations(),
        work.fleet.errors() + work.light.errors(),
        after.get(leader).term() - before.get(leader).term(),
        work.fleet.p99Nanos() / 1e6,
        work.light.operations(),
        work.light.p99Nanos() / 1e6,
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
