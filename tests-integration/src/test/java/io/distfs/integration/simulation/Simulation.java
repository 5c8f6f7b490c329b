package io.distfs.integration.simulation;

import io.distfs.integration.simulation.Scenario.Knob;
import io.distfs.server.assembly.ServerParts;
import io.distfs.shared.runtime.Scheduler;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One run of a scenario.
 *
 * @param order the seed of all that the scenario leaves open: thread order, latencies, IDs
 * @param patience the bound of liveness
 * @param bugs gives each server's process its injected bugs
 */
record Simulation(Scenario scenario, long order, Duration patience, Supplier<ServerParts> bugs) {
  static final Duration PATIENCE = Duration.ofMinutes(30);

  /** Small files are real, and fsynced often. */
  private static final Path MEMORY = Path.of("/dev/shm");

  /** How a run has ended; without a violation if all invariants held. */
  record Ending(long hash, long nanos, long turns, @Nullable Violation violation) {}

  Simulation with(Scenario other, long otherOrder) {
    return new Simulation(other, otherOrder, patience, bugs);
  }

  /** Runs it; null if all invariants hold. */
  @Nullable Violation violation() {
    return run(new Trace(null), new Coverage(false)).violation();
  }

  Ending run(Trace trace, Coverage coverage) {
    var jitter =
        new Simulator.Jitter(
            scenario.get(Knob.YIELDS_PER_MILLE), scenario.get(Knob.STALLS_PER_MILLE));
    Simulator simulator = new Simulator(order, jitter, patience, trace);
    Path directory = temporaryDirectory();
    Violation violation = null;
    try {
      simulator.run(() -> play(new Cluster(simulator, scenario, directory, coverage, bugs)));
    } catch (Violation found) {
      violation = found;
    } finally {
      Cluster.delete(directory);
    }
    return new Ending(trace.hash(), simulator.now(), simulator.turns(), violation);
  }

  static Path temporaryDirectory() {
    try {
      return Files.isWritable(MEMORY)
          ? Files.createTempDirectory(MEMORY, "distfs")
          : Files.createTempDirectory("distfs");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void play(Cluster cluster) {
    cluster.startServers();
    Administrator administrator = new Administrator(cluster);
    Workload workload = new Workload(cluster, administrator.kernel);
    administrator.configure(workload.treesDirectory);
    workload.mount();
    CompletableFuture<Void> successions = Successions.start(cluster, workload, administrator);
    CompletableFuture<Void> crowd = Crowd.start(cluster, workload, administrator.kernel);
    CompletableFuture<Void> tenants = Tenants.start(cluster, workload, administrator.kernel);
    workload.start();

    Faults faults = new Faults(cluster, administrator.commands);
    List<CompletableFuture<Void>> actors = new ArrayList<>();
    actors.add(successions);
    actors.add(crowd);
    actors.add(tenants);
    for (Step step : scenario.steps()) {
      if (step.action().kind.isFault()) {
        actors.add(
            Cluster.inThread(
                Scheduler.current(),
                "fault",
                () -> {
                  workload.awaitTime(step);
                  faults.run(step);
                }));
      }
    }
    for (Step step : scenario.steps()) {
      if (step.action().kind.isCommand()) {
        workload.awaitTime(step);
        administrator.run(step, workload);
      }
    }
    actors.forEach(CompletableFuture::join);
    RunLog.note(() -> "the faults are over");
    new Aftermath(cluster, workload, administrator).check();
  }
}
