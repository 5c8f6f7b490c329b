package io.distfs.integration.fsx;

import io.distfs.integration.syscall.FailedCall;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;

/**
 * The outcome of several rounds.
 *
 * @param failures one report for each round that failed
 * @param omitted the operations that never took effect
 */
record Series(List<String> failures, Set<Operation> omitted) {
  private static final int FAILURES_MAX = 8;

  /** Plays a {@link Round} for each seed, until there are enough failures to read. */
  static Series play(LongStream seeds, List<Path> directories, Path local) {
    List<String> failures = new ArrayList<>();
    Set<Operation> omitted = EnumSet.allOf(Operation.class);
    for (var next = seeds.iterator(); failures.size() < FAILURES_MAX && next.hasNext(); ) {
      long seed = next.nextLong();
      try (Round round = new Round(seed, directories, local)) {
        round.play().ifPresent(failures::add);
        omitted.removeAll(round.exercised());
      } catch (FailedCall e) {
        failures.add("seed %d, creating or removing its files: %s".formatted(seed, e.getMessage()));
      }
    }
    return new Series(failures, omitted);
  }
}
