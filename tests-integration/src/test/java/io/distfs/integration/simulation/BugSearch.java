package io.distfs.integration.simulation;

import io.distfs.server.assembly.ServerParts;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Injects one bug after the other, and tries seeds until one shows it. Arguments: the bugs' names.
 */
final class BugSearch {
  static final String FOUND = " is found by seed ";
  private static final int SEEDS_MAX = Integer.getInteger("distfs.simulation.seeds", 500);

  /** A seed that takes longer without the bug too does not count. */
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  private BugSearch() {}

  public static void main(String[] names) {
    RunLog.install(null);
    for (String name : names) {
      System.out.println(search(InjectedBug.named(name)));
    }
    Runtime.getRuntime().halt(0);
  }

  private static String search(InjectedBug bug) {
    for (long seed = 1; seed <= SEEDS_MAX; seed++) {
      Violation found = null;
      try (var _ = Injection.of(bug.edits())) {
        while (seed <= SEEDS_MAX && (found = run(seed, bug.parts())) == null) {
          seed++;
        }
      }
      if (found != null && run(seed, () -> ServerParts.USUAL) == null) {
        return bug + FOUND + seed + ": " + found.summary();
      }
    }
    return bug + " is not found in " + SEEDS_MAX + " seeds";
  }

  private static @Nullable Violation run(long seed, Supplier<ServerParts> parts) {
    return new Simulation(ScenarioMaker.of(seed), seed, PATIENCE, parts).violation();
  }
}
