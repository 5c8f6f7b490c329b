package io.distfs.integration.nemesis;

import io.distfs.integration.harness.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A program that plays rounds of seeds in a row, and ends with 1 if in any something was wrong;
 * after the first one that shows the bug, where one is planted. Needs root, and network and mounts
 * that nobody else uses.
 */
final class NemesisMain {
  private static final int SERVERS = 3;

  private NemesisMain() {}

  /**
   * Plays.
   *
   * @param arguments a folder for the servers' disks, the first seed, how many rounds; then the
   *     name of a {@link PlantedBug}, or nothing for the product
   */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    Path folder = Path.of(arguments[0]);
    long first = Long.parseLong(arguments[1]);
    long rounds = Long.parseLong(arguments[2]);
    PlantedBug bug = arguments.length > 3 ? PlantedBug.valueOf(arguments[3]) : null;
    List<Long> wrong = new ArrayList<>();
    try (Series series = new Series(folder, bug)) {
      for (long seed = first; seed < first + rounds; seed++) {
        Scenario next = seed + 1 < first + rounds ? scenario(seed + 1, bug) : null;
        List<String> found =
            play(series, scenario(seed, bug), next, bug == null ? "seed" : bug + "-");
        if (!found.isEmpty()) {
          wrong.add(seed);
          if (bug != null && bug.isShownBy(found)) {
            break;
          }
        }
      }
    }
    System.out.printf("%d rounds from seed %d on, something wrong in: %s%n", rounds, first, wrong);
    System.exit(wrong.isEmpty() ? 0 : 1); // whatever threads a client has left
  }

  static Scenario scenario(long seed, @Nullable PlantedBug bug) {
    return bug == null ? Scenario.of(seed, servers(seed)) : bug.scenario(seed);
  }

  private static List<String> play(
      Series series, Scenario scenario, @Nullable Scenario next, String name)
      throws IOException, InterruptedException {
    System.out.println(scenario);
    Path kept = Checkout.file("tests-integration/target/nemesis").resolve(name + scenario.seed());
    long began = System.nanoTime();
    List<String> wrong = series.play(scenario, next, kept);
    // On a machine that has no time for the servers, calls may take longer than they should.
    System.out.printf("%.1f s, load %s%n", (System.nanoTime() - began) / 1e9, load());
    if (!wrong.isEmpty()) {
      System.out.println(String.join("\n\n", wrong) + "\nhistory and logs are in " + kept);
    }
    return wrong;
  }

  private static String load() throws IOException {
    return Files.readString(Path.of("/proc/loadavg")).split(" ", 2)[0];
  }

  /** Half of the rounds have a fourth server, and drains; in pairs, which can share a cluster. */
  private static int servers(long seed) {
    return SERVERS + Math.floorMod(seed / 2, 2);
  }
}
