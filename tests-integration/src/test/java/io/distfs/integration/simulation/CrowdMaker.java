package io.distfs.integration.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * Draws scenarios in which many clients hold removed files, while the leader is slow or changes.
 */
final class CrowdMaker {
  /** All these seeds, and one in eight of those above. */
  static final long SEED_FIRST = 15_001;

  private static final long SEED_LAST = 16_000;

  /** The leader collects nothing in its first five seconds. */
  private static final int SPAN_MILLIS = 12_000;

  private static final List<Action> CALLS =
      List.of(Action.PUT, Action.UNLINK, Action.LOOKUP, Action.UNNAMED_FILE);
  private static final List<Action> FAULTS =
      List.of(
          Action.SLOW_LEADER,
          Action.SLOW_LEADER,
          Action.SLOW_LEADER,
          Action.PAUSE_CROWD,
          Action.PAUSE_CROWD,
          Action.CHANGE_LEADER,
          Action.KILL_SERVER,
          Action.PAUSE_SERVER,
          Action.ISOLATE_SERVER,
          Action.RESET_SERVER);

  /** The last is longer than most sessions. */
  private static final List<Integer> MILLIS = List.of(700, 5000, 8000, 14_000);

  private final RandomGenerator random;
  private final List<Step> steps = new ArrayList<>();

  private CrowdMaker(long seed) {
    random = Simulator.stream(seed, "crowd");
  }

  static boolean takes(long seed) {
    return seed >= SEED_FIRST && (seed <= SEED_LAST || seed % 8 == 6);
  }

  static Scenario of(long seed, Map<Scenario.Knob, Integer> knobs) {
    CrowdMaker maker = new CrowdMaker(seed);
    maker.add(
        maker.random.nextInt(4, 12),
        List.of(Action.HOLD_REMOVED),
        maker.random.nextInt(8, Crowd.MEMBERS_MAX + 1));
    maker.add(maker.random.nextInt(10), CALLS, 6);
    maker.add(maker.random.nextInt(4), FAULTS, 1); // the actor 0 is the leader
    return new Scenario(knobs, maker.steps);
  }

  private void add(int count, List<Action> actions, int actors) {
    for (int i = 0; i < count; i++) {
      Action action = any(actions);
      int target = action.kind.isCall() ? random.nextInt(4) : any(MILLIS);
      steps.add(
          new Step(
              random.nextInt(SPAN_MILLIS),
              action,
              random.nextInt(actors),
              target,
              random.nextInt(1000)));
    }
  }

  private <T> T any(List<T> values) {
    return values.get(random.nextInt(values.size()));
  }
}
