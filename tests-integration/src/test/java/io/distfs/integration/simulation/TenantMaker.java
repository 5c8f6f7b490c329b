package io.distfs.integration.simulation;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** Draws scenarios with scoped keys: the steps of {@link Tenants}, among those of another maker. */
final class TenantMaker {
  /** All these seeds, and one in eight of those above. */
  static final long SEED_FIRST = 18_001;

  private static final long SEED_LAST = 20_000;
  private static final int SPAN_MILLIS = 4000;

  private TenantMaker() {}

  static boolean takes(long seed) {
    return seed >= SEED_FIRST && (seed <= SEED_LAST || seed % 8 == 5);
  }

  static Scenario of(long seed, Map<Scenario.Knob, Integer> knobs) {
    RandomGenerator random = Simulator.stream(seed, "tenants");
    Scenario base =
        switch (random.nextInt(4)) {
          case 0 -> StorageMaker.of(seed, knobs);
          case 1 -> RaceMaker.of(seed, knobs);
          case 2 -> ScenarioMaker.withAnyActions(seed, knobs);
          default -> new Scenario(knobs, List.of());
        };
    List<Action> actions =
        Stream.of(Action.values())
            .filter(action -> action.kind == Action.Kind.TENANT)
            .flatMap(action -> Collections.nCopies(action.weight, action).stream())
            .toList();
    long span =
        base.steps().isEmpty()
            ? SPAN_MILLIS
            : Math.max(SPAN_MILLIS, base.steps().getLast().atMillis());
    List<Step> steps = new ArrayList<>(base.steps());
    for (int left = random.nextInt(10, 30); left > 0; left--) {
      steps.add(
          new Step(
              random.nextLong(span),
              actions.get(random.nextInt(actions.size())),
              random.nextInt(24),
              random.nextInt(60),
              random.nextInt(1000)));
    }
    return base.with(steps);
  }
}
