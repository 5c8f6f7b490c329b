package io.distfs.integration.simulation;

import io.distfs.client.vfs.ClientSettings;
import io.distfs.integration.simulation.Scenario.Knob;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * Draws scenarios in which a mount gets no response for longer than the deadline of its calls. It
 * changes names and attributes as the outage begins, and during it.
 */
final class OutageMaker {
  /** All these seeds, and one in sixteen of those above {@link #SEED_RESUMED}. */
  static final long SEED_FIRST = 501;

  private static final long SEED_LAST = 750;
  private static final long SEED_RESUMED = 20_000;
  private static final int DEADLINE_MILLIS =
      Math.toIntExact(ClientSettings.OPERATION_DEADLINE_DEFAULT.toMillis());
  private static final int WARM_UP_MILLIS = 1500;

  private static final List<Action> CHANGES =
      List.of(
          Action.PUT,
          Action.SYMLINK,
          Action.UNLINK,
          Action.RENAME,
          Action.LINK,
          Action.CHMOD,
          Action.SET_XATTR,
          Action.CREATE_FILE,
          Action.TRUNCATE_FILE,
          Action.REMOVE_FILE);
  private static final List<Action> READS =
      List.of(Action.LOOKUP, Action.LIST, Action.LOOKUP_LINK, Action.STAT, Action.GET_XATTR);
  private static final List<Action> OUTAGES =
      List.of(Action.ISOLATE_MOUNT, Action.DEAFEN_MOUNT, Action.BLACKOUT);

  private final RandomGenerator random;
  private final List<Step> steps = new ArrayList<>();

  private OutageMaker(long seed) {
    random = Simulator.stream(seed, "outages");
  }

  static boolean takes(long seed) {
    return seed >= SEED_FIRST && (seed <= SEED_LAST || (seed > SEED_RESUMED && seed % 16 == 1));
  }

  static Scenario of(long seed, Map<Knob, Integer> knobs) {
    Scenario cluster =
        new Scenario(knobs, List.of()).without(Knob.LAST_DRAIN).without(Knob.LAST_LOSSES);
    return cluster.with(new OutageMaker(seed).steps(cluster.get(Knob.MOUNTS)));
  }

  private List<Step> steps(int mounts) {
    int struck = random.nextInt(mounts);
    int other = (struck + 1) % mounts;
    int away = 2 * WARM_UP_MILLIS;
    int back = away + DEADLINE_MILLIS + random.nextInt(-2000, 15_000);
    addCalls(10, CHANGES, struck, 0, WARM_UP_MILLIS);
    // Without write leases changes are synchronous; with cached entries they are sent at once.
    addCalls(random.nextInt(12), READS, other, WARM_UP_MILLIS, away - 500);
    addCalls(12, READS, struck, away - 500, away - 100);
    steps.add(new Step(away, any(OUTAGES), struck, back - away, 1));
    addCalls(6, CHANGES, struck, away - 5, away + 100);
    addCalls(4, CHANGES, struck, away, back);
    addCalls(random.nextInt(3), CHANGES, other, away, back);
    addCalls(6, READS, other, back, back + 5000);
    return steps;
  }

  private void addCalls(int count, List<Action> actions, int mount, int from, int to) {
    for (int i = 0; i < count; i++) {
      int caller = mount * Scenario.CALLERS_PER_MOUNT + random.nextInt(Scenario.CALLERS_PER_MOUNT);
      steps.add(
          new Step(
              random.nextInt(from, to),
              any(actions),
              caller,
              random.nextInt(60),
              random.nextInt(1000)));
    }
  }

  private Action any(List<Action> actions) {
    return actions.get(random.nextInt(actions.size()));
  }
}
