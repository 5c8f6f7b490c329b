package io.distfs.integration.simulation;

import io.distfs.integration.simulation.Scenario.Knob;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntSupplier;
import java.util.random.RandomGenerator;

/**
 * Draws scenarios in which a mount with unsent changes and locks is away for longer than its
 * session timeout. The others read what it has changed, and sometimes change or lock files.
 */
final class PauseMaker {
  /** All these seeds, and one in eight of those above. */
  static final long SEED_FIRST = 16_001;

  private static final long SEED_LAST = 18_000;
  private static final int BURST_MILLIS = 150;

  private static final List<Use> USES =
      List.of(
          new Use(List.of(Action.CHMOD), List.of(Action.STAT)),
          new Use(List.of(Action.WRITE), List.of(Action.READ)),
          new Use(List.of(Action.APPEND), List.of(Action.READ_LOG)),
          new Use(
              List.of(Action.PUT, Action.UNLINK, Action.RENAME),
              List.of(Action.LOOKUP, Action.LIST)),
          new Use(List.of(Action.CREATE_FILE, Action.APPEND_FILE), List.of(Action.PEEK)),
          new Use(List.of(Action.LOCKED_WRITE, Action.LOCK), List.of(Action.READ)));

  private static final List<Action> ABSENCES =
      List.of(Action.PAUSE_MOUNT, Action.SUSPEND_MOUNT, Action.ISOLATE_MOUNT);
  private static final List<Action> FAILOVERS =
      List.of(Action.CHANGE_LEADER, Action.KILL_SERVER, Action.ISOLATE_SERVER);

  private final RandomGenerator random;
  private final int mounts;
  private final int sessionMillis;
  private final int target;
  private final List<Step> steps = new ArrayList<>();

  /** Changes, and the reads that show them. */
  private record Use(List<Action> changes, List<Action> reads) {}

  private PauseMaker(long seed, Scenario cluster) {
    random = Simulator.stream(seed, "pauses");
    mounts = cluster.get(Knob.MOUNTS);
    sessionMillis = 1000 * cluster.get(Knob.SESSION_SECONDS);
    target = random.nextInt(60);
  }

  static boolean takes(long seed) {
    return seed >= SEED_FIRST && (seed <= SEED_LAST || seed % 8 == 7);
  }

  static Scenario of(long seed, Map<Knob, Integer> knobs) {
    // Without space nothing is written behind. The other two only prolong a run.
    Scenario cluster =
        new Scenario(knobs, List.of())
            .without(Knob.CAPACITY_MIB)
            .without(Knob.LAST_DRAIN)
            .without(Knob.LAST_LOSSES);
    PauseMaker maker = new PauseMaker(seed, cluster);
    int back = maker.addAbsence(0);
    if (maker.random.nextInt(4) == 0) {
      int _ = maker.addAbsence(back + maker.random.nextInt(-3000, 2000));
    }
    return cluster.with(maker.steps);
  }

  /** Returns when the mount is back. */
  private int addAbsence(int begin) {
    int absent = random.nextInt(mounts);
    IntSupplier other = () -> (absent + random.nextInt(1, mounts)) % mounts;
    Use use = any(USES);
    int away = begin + BURST_MILLIS;
    int stale = away + sessionMillis;
    int back = stale + random.nextInt(6000);
    addCalls(6, use.changes, () -> absent, begin, away);
    steps.add(new Step(away, any(ABSENCES), absent, back - away, 1));
    addCalls(random.nextInt(1, 6), use.reads, other, stale - 1000, back);
    if (random.nextBoolean()) {
      addCalls(
          1, (random.nextBoolean() ? use : any(USES)).changes, other, stale - 1000, back + 500);
    }
    if (random.nextInt(3) == 0) {
      steps.add(
          new Step(random.nextInt(stale, back + 1000), any(FAILOVERS), 0, 3000, random.nextInt(2)));
    }
    addCalls(random.nextInt(3), use.changes, () -> absent, back, back + 2000);
    addCalls(6, use.reads, other, back, back + 2500);
    return back;
  }

  private void addCalls(int count, List<Action> actions, IntSupplier mount, int from, int to) {
    for (int i = 0; i < count; i++) {
      int caller =
          mount.getAsInt() * Scenario.CALLERS_PER_MOUNT
              + random.nextInt(Scenario.CALLERS_PER_MOUNT);
      steps.add(
          new Step(random.nextInt(from, to), any(actions), caller, target, random.nextInt(1000)));
    }
  }

  private <T> T any(List<T> values) {
    return values.get(random.nextInt(values.size()));
  }
}
