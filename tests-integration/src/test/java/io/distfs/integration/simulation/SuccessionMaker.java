package io.distfs.integration.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * Draws scenarios in which a mount's daemon is replaced among calls on open files. Half have no
 * other fault, and so excuse least.
 */
final class SuccessionMaker {
  /** All these seeds, and one in eight of those above. */
  static final long SEED_FIRST = 12_001;

  private static final long SEED_LAST = 13_000;
  private static final List<Action> CALLS =
      List.of(
          Action.WRITE_HELD,
          Action.WRITE_HELD,
          Action.WRITE_HELD,
          Action.WRITE_HELD,
          Action.WRITE_HELD,
          Action.SYNC_HELD,
          Action.CLOSE_HELD,
          Action.UNLINK_HELD,
          Action.LOCK_HELD,
          Action.PUT,
          Action.STAT);
  private static final List<Action> FAULTS =
      List.of(
          Action.CHANGE_LEADER,
          Action.KILL_SERVER,
          Action.CUT_POWER,
          Action.PAUSE_SERVER,
          Action.ISOLATE_SERVER,
          Action.DELAY_SERVER,
          Action.RESET_SERVER,
          Action.BLACKOUT,
          Action.FILL_DISK,
          Action.PAUSE_MOUNT);
  private static final List<Integer> BURST_MILLIS = List.of(5, 50, 300);

  /** Without a daemon; the last is longer than a session. */
  private static final List<Integer> GAP_MILLIS = List.of(1, 50, 700, 700, 3000, 26_000);

  private final RandomGenerator random;
  private final List<Step> steps = new ArrayList<>();

  private SuccessionMaker(long seed) {
    random = Simulator.stream(seed, "succession");
  }

  static boolean takes(long seed) {
    return seed >= SEED_FIRST && (seed <= SEED_LAST || seed % 8 == 4);
  }

  static Scenario of(long seed, Map<Scenario.Knob, Integer> knobs) {
    SuccessionMaker maker = new SuccessionMaker(seed);
    boolean hasFaults = maker.random.nextBoolean();
    long at = 0;
    for (int rounds = maker.random.nextInt(2, 7); rounds > 0; rounds--) {
      at = maker.addRound(at, hasFaults);
    }
    return new Scenario(knobs, maker.steps);
  }

  /** Returns its end. */
  private long addRound(long from, boolean hasFaults) {
    int burst = any(BURST_MILLIS);
    for (int calls = random.nextInt(12); calls > 0; calls--) {
      add(any(CALLS), from + random.nextInt(burst), random.nextInt(4));
    }
    int gap = any(hasFaults ? GAP_MILLIS : GAP_MILLIS.subList(0, GAP_MILLIS.size() - 1));
    add(
        random.nextInt(3) == 0 ? Action.UPGRADE_DAEMON : Action.KILL_DAEMON,
        from + random.nextInt(2 * burst),
        gap);
    if (hasFaults && random.nextBoolean()) {
      add(any(FAULTS), from + random.nextInt(burst + gap), random.nextInt(100, 5000));
    }
    return from + burst + gap + random.nextInt(1500);
  }

  private void add(Action action, long at, int target) {
    steps.add(new Step(at, action, random.nextInt(6), target, random.nextInt(1000)));
  }

  private <T> T any(List<T> values) {
    return values.get(random.nextInt(values.size()));
  }
}
