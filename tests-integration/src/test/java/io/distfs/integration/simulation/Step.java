package io.distfs.integration.simulation;

import java.util.Locale;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * One line of a {@link Scenario}. Any numbers are valid, so that the shrinker may drop any other
 * step.
 *
 * @param atMillis not before this time; a caller first finishes its earlier steps
 * @param actor the caller, server or mount, modulo their number
 * @param target for a call, which file or name; for a fault, how many milliseconds it lasts
 * @param detail decides all else
 */
record Step(long atMillis, Action action, int actor, int target, int detail) {
  static Step parse(String[] words) {
    return new Step(
        Long.parseLong(words[0]),
        Action.valueOf(words[1].toUpperCase(Locale.ROOT)),
        Integer.parseInt(words[2]),
        Integer.parseInt(words[3]),
        Integer.parseInt(words[4]));
  }

  RandomGenerator random() {
    return new SplittableRandom(detail);
  }

  @Override
  public String toString() {
    return "%d %s %d %d %d"
        .formatted(atMillis, action.name().toLowerCase(Locale.ROOT), actor, target, detail);
  }
}
