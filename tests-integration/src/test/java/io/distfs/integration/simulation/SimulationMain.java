package io.distfs.integration.simulation;

import io.distfs.server.assembly.ServerParts;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** Runs seeds or a stored scenario. */
final class SimulationMain {
  private SimulationMain() {}

  public static void main(String[] arguments) throws IOException {
    RunLog.install(System.getProperty("log"));
    Cluster.patience = Duration.ofSeconds(Long.getLong("patience", 1800));
    long first = Long.parseLong(arguments[0]);
    long count = arguments.length > 1 ? Long.parseLong(arguments[1]) : 1;
    Coverage coverage = new Coverage(false);
    for (long seed = first; seed < first + count; seed++) {
      Scenario scenario = ScenarioMaker.of(seed);
      if (Boolean.getBoolean("calm")) {
        scenario =
            scenario.with(
                scenario.steps().stream().filter(step -> !step.action().kind.isFault()).toList());
      }
      long began = System.nanoTime();
      Simulation.Ending ending =
          new Simulation(scenario, seed, () -> ServerParts.USUAL)
              .run(new Trace(Boolean.getBoolean("events") ? System.out : null), coverage);
      System.out.printf(
          "seed %d hash %016x %d s %d turns %d ms %s%n",
          seed,
          ending.hash(),
          ending.nanos() / 1_000_000_000,
          ending.turns(),
          (System.nanoTime() - began) / 1_000_000,
          ending.violation() == null
              ? "ok"
              : String.valueOf(ending.violation().getMessage()).lines().findFirst().orElseThrow()
                  + " / "
                  + ending.violation().getCause());
      if (count == 1 && ending.violation() != null) {
        System.out.println(scenario.with(List.of()));
        ending.violation().printStackTrace(System.out);
      }
    }
    Runtime.getRuntime().halt(0);
  }
}
