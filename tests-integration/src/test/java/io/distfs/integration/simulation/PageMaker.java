package io.distfs.integration.simulation;

import io.distfs.integration.simulation.Scenario.Knob;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Draws scenarios for the page cache. In two of three, mounts take turns with any kind of call. In
 * the others one mount rotates a log, while the other callers follow it.
 */
final class PageMaker {
  /** All these seeds, and one in eight of those above. */
  static final long SEED_FIRST = 13_001;

  private static final long SEED_LAST = 15_000;
  private static final List<Action> FAULTS =
      List.of(
          Action.CHANGE_LEADER,
          Action.KILL_SERVER,
          Action.PAUSE_SERVER,
          Action.ISOLATE_MOUNT,
          Action.DEAFEN_MOUNT,
          Action.RESET_MOUNT,
          Action.LATE_MESSAGES);

  /** Shorter and longer than an election and a read lease. */
  private static final List<Integer> FAULT_MILLIS = List.of(100, 700, 3000, 14_000);

  private static final List<Integer> BURST_MILLIS = List.of(5, 100, 1500);
  private static final List<Integer> GAP_MILLIS = List.of(1, 200, 4000);

  private final RandomGenerator random;
  private final int callers;
  private final List<Step> steps = new ArrayList<>();

  private PageMaker(long seed, int mounts) {
    this.random = Simulator.stream(seed, "pages");
    this.callers = mounts * Scenario.CALLERS_PER_MOUNT;
  }

  static boolean takes(long seed) {
    return seed >= SEED_FIRST && (seed <= SEED_LAST || seed % 8 == 2);
  }

  static Scenario of(long seed, Map<Knob, Integer> knobs) {
    PageMaker maker = new PageMaker(seed, new Scenario(knobs, List.of()).get(Knob.MOUNTS));
    if (maker.random.nextInt(3) > 0) {
      maker.addTurns();
      return new Scenario(knobs, maker.steps).without(Knob.CAPACITY_MIB);
    }
    maker.addRotations();
    // Beside a truncation, the mount relies on threads that run within 100 ms.
    return new Scenario(knobs, maker.steps)
        .without(Knob.CAPACITY_MIB)
        .without(Knob.STALLS_PER_MILLE);
  }

  private void addTurns() {
    List<Action> calls =
        Stream.of(Action.values())
            .filter(action -> action.kind == Action.Kind.PAGED && random.nextInt(4) > 0)
            .flatMap(action -> Collections.nCopies(action.weight, action).stream())
            .toList();
    int files = random.nextInt(1, 3);
    boolean hasFault = random.nextInt(3) == 0;
    long at = 0;
    for (int bursts = random.nextInt(2, 5); bursts > 0 && !calls.isEmpty(); bursts--) {
      int burst = any(BURST_MILLIS);
      for (int count = random.nextInt(10, 60); count > 0; count--) {
        add(at + random.nextInt(burst), any(calls), random.nextInt(callers), random.nextInt(files));
      }
      if (hasFault && bursts == 2) {
        add(at + random.nextInt(burst), any(FAULTS), random.nextInt(callers), any(FAULT_MILLIS));
      }
      at += burst + any(GAP_MILLIS);
    }
  }

  private void addRotations() {
    long at = 0;
    for (int rounds = random.nextInt(1, 4); rounds > 0; rounds--) {
      add(at, Action.ROTATE_PAGED, 0, 0);
      for (int caller = 1; caller < callers; caller++) {
        if (random.nextInt(3) > 0) {
          add(at + random.nextInt(20), Action.FOLLOW_PAGED, caller, 0);
        }
      }
      at += any(GAP_MILLIS);
    }
  }

  private void add(long at, Action action, int actor, int target) {
    steps.add(new Step(at, action, actor, target, random.nextInt(1_000_000)));
  }

  private <T> T any(List<T> values) {
    return values.get(random.nextInt(values.size()));
  }
}
