package io.distfs.integration.simulation;

import io.distfs.integration.simulation.Scenario.Knob;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Reduces a failing run to few steps and plain settings, while the same invariant fails. */
final class Shrinker {
  /** Without a step the threads run in another order, which may hide a race. */
  private static final int ORDERS = 4;

  private static final int RUNS_MAX = 1500;

  private final Predicate<Simulation> fails;
  private Simulation smallest;
  private int runs;

  private Shrinker(Simulation failing, Predicate<Simulation> fails) {
    this.smallest = failing;
    this.fails = fails;
  }

  static Simulation shrink(Simulation failing, Predicate<Simulation> fails) {
    Shrinker shrinker = new Shrinker(failing, fails);
    shrinker.dropKinds();
    shrinker.dropSteps();
    shrinker.dropKnobs();
    shrinker.dropSteps();
    return shrinker.smallest;
  }

  private List<Step> steps() {
    return smallest.scenario().steps();
  }

  private void dropKinds() {
    for (Action.Kind kind : Action.Kind.values()) {
      drop(step -> step.action().kind == kind);
    }
    for (int mount = 0, mounts = smallest.scenario().get(Knob.MOUNTS); mount < mounts; mount++) {
      int dropped = mount;
      drop(
          step ->
              step.action().kind.isCall()
                  && step.actor() / Scenario.CALLERS_PER_MOUNT % mounts == dropped);
    }
  }

  private void drop(Predicate<Step> isDropped) {
    boolean _ =
        accepts(smallest.scenario().with(steps().stream().filter(isDropped.negate()).toList()));
  }

  /** In ever smaller chunks, from the end. */
  private void dropSteps() {
    for (int chunk = Integer.highestOneBit(steps().size()); chunk > 0; chunk /= 2) {
      for (int end = steps().size(); end > 0; end -= chunk) {
        List<Step> rest = new ArrayList<>(steps());
        rest.subList(Math.max(0, end - chunk), end).clear();
        boolean _ = accepts(smallest.scenario().with(rest));
      }
    }
  }

  private void dropKnobs() {
    for (Knob knob : Knob.values()) {
      if (smallest.scenario().get(knob) != knob.plainest()) {
        boolean _ = accepts(smallest.scenario().without(knob));
      }
    }
  }

  private boolean accepts(Scenario smaller) {
    for (int i = 0; i < ORDERS && runs < RUNS_MAX && !smaller.equals(smallest.scenario()); i++) {
      runs++;
      Simulation candidate = smallest.with(smaller, smallest.order() + i);
      if (fails.test(candidate)) {
        smallest = candidate;
        return true;
      }
    }
    return false;
  }
}
