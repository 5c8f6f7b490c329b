package io.distfs.integration.simulation;

import io.distfs.integration.simulation.Scenario.Knob;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Draws the {@link Scenario} of a seed. Each seed enables a subset of the actions, so that the
 * chosen ones meet often. Calls come in bursts, and faults begin and end among them. Two seeds in
 * three are left to {@link RaceMaker}.
 */
final class ScenarioMaker {
  private static final int BURSTS_MAX = 8;
  private static final int CALLS_PER_BURST_MAX = 50;
  private static final int[] BURST_MILLIS = {5, 30, 200, 1500};
  private static final int[] GAP_MILLIS = {50, 500, 1500, 4000};

  /** Shorter and longer than an election, a read lease and a session. */
  private static final int[] FAULT_MILLIS = {100, 700, 3000, 3000, 9000, 14_000, 26_000};

  private static final int TARGETS = 60;

  private final RandomGenerator calls;
  private final RandomGenerator faults;
  private final List<Step> steps = new ArrayList<>();
  private final List<Action> callActions;
  private final List<Action> adminActions;
  private final List<Action> faultActions;

  /** Few targets make calls conflict. */
  private final int[] targets;

  private ScenarioMaker(long seed) {
    calls = Simulator.stream(seed, "calls");
    faults = Simulator.stream(seed, "faults");
    int own = calls.nextInt(4); // none, some, some, or nothing else
    callActions =
        subset(
            calls,
            action ->
                action.kind == Action.Kind.OWN
                    ? own > 0
                    : action.kind == Action.Kind.SHARED && own < 3,
            0.6);
    adminActions = subset(calls, action -> action.kind == Action.Kind.ADMIN, 0.4);
    faultActions =
        subset(
            faults,
            action -> action.kind.isFault() && action.kind != Action.Kind.MOVE_FAULT,
            faults.nextBoolean() ? 0.1 : 0.4);
    targets = calls.ints(1 + calls.nextInt(6), 0, TARGETS).toArray();
  }

  static Scenario of(long seed) {
    RandomGenerator topology = Simulator.stream(seed, "topology");
    Map<Knob, Integer> knobs = new EnumMap<>(Knob.class);
    Stream.of(Knob.values()).forEach(knob -> knobs.put(knob, knob.draw(topology)));
    if (OutageMaker.takes(seed)) {
      return OutageMaker.of(seed, knobs);
    }
    if (TenantMaker.takes(seed)) {
      return TenantMaker.of(seed, knobs);
    }
    if (PauseMaker.takes(seed)) {
      return PauseMaker.of(seed, knobs);
    }
    if (CrowdMaker.takes(seed)) {
      return CrowdMaker.of(seed, knobs);
    }
    if (PageMaker.takes(seed)) {
      return PageMaker.of(seed, knobs);
    }
    if (SuccessionMaker.takes(seed)) {
      return SuccessionMaker.of(seed, knobs);
    }
    if (StorageMaker.takes(seed)) {
      return StorageMaker.of(seed, knobs);
    }
    return topology.nextInt(3) == 0 ? withAnyActions(seed, knobs) : RaceMaker.of(seed, knobs);
  }

  static Scenario withAnyActions(long seed, Map<Knob, Integer> knobs) {
    return new Scenario(knobs, new ScenarioMaker(seed).steps());
  }

  /** Each as often as its weight says. */
  private static List<Action> subset(
      RandomGenerator random, Predicate<Action> isOfKind, double share) {
    return Stream.of(Action.values())
        .filter(isOfKind)
        .filter(_ -> random.nextDouble() < share)
        .flatMap(action -> Collections.nCopies(action.weight, action).stream())
        .toList();
  }

  private List<Step> steps() {
    long at = 0;
    for (int bursts = 2 + calls.nextInt(BURSTS_MAX - 1); bursts > 0; bursts--) {
      int length = any(calls, BURST_MILLIS);
      addCalls(at, length, 5 + calls.nextInt(CALLS_PER_BURST_MAX));
      if (!adminActions.isEmpty() && calls.nextBoolean()) {
        steps.add(step(calls, at + calls.nextInt(length), adminActions, calls.nextInt(TARGETS)));
      }
      for (int count = faultActions.isEmpty() ? 0 : faults.nextInt(5) / 2; count > 0; count--) {
        addFault(at + faults.nextInt(length));
      }
      at += length + any(calls, GAP_MILLIS);
    }
    return steps;
  }

  private void addFault(long at) {
    int millis = any(faults, FAULT_MILLIS);
    steps.add(step(faults, at, faultActions, millis));
    // Stale caches show when others go on during the fault, and right after it.
    addCalls(at + faults.nextInt(millis), BURST_MILLIS[2], faults.nextInt(12));
    addCalls(at + millis, BURST_MILLIS[2], faults.nextInt(12));
  }

  private void addCalls(long at, int millis, int count) {
    for (int i = 0; i < count && !callActions.isEmpty(); i++) {
      steps.add(step(calls, at + calls.nextInt(millis), callActions, any(calls, targets)));
    }
  }

  private static Step step(RandomGenerator random, long at, List<Action> actions, int target) {
    Action action = actions.get(random.nextInt(actions.size()));
    boolean isOfLeader = action.kind == Action.Kind.SERVER_FAULT && random.nextInt(3) == 0;
    return new Step(at, action, isOfLeader ? 0 : random.nextInt(24), target, random.nextInt(1000));
  }

  private static int any(RandomGenerator random, int[] values) {
    return values[random.nextInt(values.length)];
  }
}
