package io.distfs.integration.simulation;

import io.distfs.shared.message.FeatureLevel;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * Draws scenarios in which a mount's daemon is replaced, or its session ends, among its calls. Most
 * have no other fault and nothing that stops a redo, and so excuse least.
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
          Action.CHANGE_TREE,
          Action.CHANGE_TREE,
          Action.CHANGE_TREE,
          Action.CHANGE_TREE,
          Action.INSPECT_TREE,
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
  private final List<Action> calls = new ArrayList<>(CALLS);
  private final List<Action> ends =
      new ArrayList<>(List.of(Action.KILL_DAEMON, Action.KILL_DAEMON, Action.UPGRADE_DAEMON));

  private SuccessionMaker(long seed) {
    random = Simulator.stream(seed, "succession");
    if (random.nextInt(3) == 0) {
      calls.addAll(List.of(Action.UNLINK_HELD, Action.LOCK_HELD));
    }
    switch (random.nextInt(10)) {
      case 0, 1, 2 -> ends.addAll(Collections.nCopies(2, Action.LEAVE_TREE));
      case 3, 4 -> ends.addAll(Collections.nCopies(2, Action.CONTEST_TREE));
      case 5 -> ends.addAll(List.of(Action.LEAVE_TREE, Action.EVICT_TREE));
      case 6 -> ends.addAll(Collections.nCopies(2, Action.ROLL_BACK_DAEMON));
      default -> {}
    }
  }

  static boolean takes(long seed) {
    return seed >= SEED_FIRST && (seed <= SEED_LAST || seed % 8 == 4);
  }

  static Scenario of(long seed, Map<Scenario.Knob, Integer> knobs) {
    SuccessionMaker maker = new SuccessionMaker(seed);
    boolean hasFaults = maker.random.nextInt(3) == 0;
    long at = 0;
    for (int rounds = maker.random.nextInt(2, 7); rounds > 0; rounds--) {
      at = maker.addRound(at, hasFaults);
    }
    Scenario scenario = new Scenario(knobs, maker.steps);
    return maker.random.nextInt(8) == 0
        ? scenario.with(Scenario.Knob.LEVEL, FeatureLevel.SAFE_DEFAULTS - 1)
        : scenario;
  }

  /** Returns its end. */
  private long addRound(long from, boolean hasFaults) {
    int burst = any(BURST_MILLIS);
    for (int count = random.nextInt(14); count > 0; count--) {
      add(any(calls), from + random.nextInt(burst), random.nextInt(4));
    }
    int gap = any(hasFaults ? GAP_MILLIS : GAP_MILLIS.subList(0, GAP_MILLIS.size() - 1));
    add(any(ends), from + random.nextInt(burst + burst / 2), gap);
    if (hasFaults && random.nextBoolean()) {
      add(any(FAULTS), from + random.nextInt(burst + gap), random.nextInt(100, 5000));
    }
    return from + burst + gap + random.nextInt(1500);
  }

  private void add(Action action, long at, int target) {
    steps.add(new Step(at, action, random.nextInt(6), target, random.nextInt(1_000_000)));
  }

  private <T> T any(List<T> values) {
    return values.get(random.nextInt(values.size()));
  }
}
