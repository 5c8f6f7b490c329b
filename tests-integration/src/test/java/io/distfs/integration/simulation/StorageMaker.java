package io.distfs.integration.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Draws scenarios in which storage classes change. Each round writes, then migrates among further
 * calls and faults.
 */
final class StorageMaker {
  /** All these seeds, and one in eight of those above. */
  static final long SEED_FIRST = 10_001;

  static final long SEED_LAST = 12_000;

  private static final List<Action> WRITES =
      List.of(
          Action.CREATE_FILE,
          Action.CREATE_FILE,
          Action.CREATE_FILE,
          Action.APPEND_FILE,
          Action.JOURNAL_FILE,
          Action.OVERWRITE_FILE,
          Action.COPY_FILE,
          Action.WRITE);
  private static final List<Action> CALLS =
      List.of(
          Action.APPEND,
          Action.APPEND_FILE,
          Action.CHECK_FILE,
          Action.COPY_FILE,
          Action.CREATE_FILE,
          Action.FSYNC,
          Action.JOURNAL_FILE,
          Action.OVERWRITE_FILE,
          Action.PEEK,
          Action.READ,
          Action.READ_LOG,
          Action.REMOVE_FILE,
          Action.RENAME_FILE,
          Action.TRUNCATE_FILE,
          Action.WRITE,
          Action.CHMOD);
  private static final List<Action> COMMANDS =
      List.of(
          Action.SNAPSHOT,
          Action.SNAPSHOT,
          Action.SNAPSHOT,
          Action.DELETE_SNAPSHOT,
          Action.CLONE,
          Action.RESTORE,
          Action.COMPACT,
          Action.COMPACT,
          Action.SCRUB,
          Action.DRAIN,
          Action.EMPTY_TRASH,
          Action.JOIN);
  private static final List<Action> FAULTS =
      Stream.of(Action.values()).filter(action -> action.kind.isFault()).toList();
  private static final List<Integer> FAULT_MILLIS = List.of(100, 700, 3000, 3000, 9000);
  private static final int IMAGE_ODDS = 5;
  private static final int WRITE_MILLIS = 300;

  /** The leader begins a command within half of this. */
  private static final int MIGRATE_MILLIS = 1000;

  private final RandomGenerator random;
  private final List<Step> steps = new ArrayList<>();

  private StorageMaker(long seed) {
    random = Simulator.stream(seed, "storage");
  }

  static boolean takes(long seed) {
    return seed >= SEED_FIRST && (seed <= SEED_LAST || seed % 8 == 0);
  }

  static Scenario of(long seed, Map<Scenario.Knob, Integer> knobs) {
    StorageMaker maker = new StorageMaker(seed);
    long at = 0;
    long lastRound = 0;
    for (int rounds = maker.random.nextInt(2, 6); rounds > 0; rounds--) {
      lastRound = at;
      at = maker.addRound(at);
    }
    if (maker.random.nextInt(IMAGE_ODDS) == 0) {
      maker.add(Action.TAKE_IMAGE, maker.random.nextLong(lastRound), 0);
    }
    return new Scenario(knobs, maker.steps);
  }

  /** Returns its end. */
  private long addRound(long from) {
    add(Action.SET_CLASS, from, random.nextInt(24));
    addCalls(WRITES, from, WRITE_MILLIS, random.nextInt(4, 14));
    if (random.nextInt(3) > 0) {
      add(any(COMMANDS), from + random.nextInt(WRITE_MILLIS), random.nextInt(24));
    }
    long begin = from + WRITE_MILLIS;
    int length = any(FAULT_MILLIS);
    add(Action.MIGRATE, begin, 0);
    addCalls(CALLS, begin, MIGRATE_MILLIS, random.nextInt(25));
    switch (random.nextInt(8)) {
      case 0 -> add(Action.LATE_COPIES, begin, length);
      case 6 -> add(Action.STORE_OUTAGE, begin + random.nextInt(MIGRATE_MILLIS), 2 * length);
      case 4 -> add(Action.GARBLE_MOVES, begin, length);
      case 5 -> add(Action.SWEEP_IN_MOVE, begin, length);
      case 1, 2, 3 -> add(Action.CRASH_IN_MOVE, begin, length);
      default -> {}
    }
    if (random.nextBoolean()) {
      add(any(FAULTS), begin + random.nextInt(MIGRATE_MILLIS), any(FAULT_MILLIS));
    }
    addCalls(CALLS, begin + length, MIGRATE_MILLIS, random.nextInt(10));
    return begin + length + MIGRATE_MILLIS;
  }

  private void addCalls(List<Action> actions, long from, int millis, int count) {
    for (int i = 0; i < count; i++) {
      add(any(actions), from + random.nextInt(millis), random.nextInt(3));
    }
  }

  private void add(Action action, long at, int target) {
    steps.add(new Step(at, action, random.nextInt(5), target, random.nextInt(1000)));
  }

  private <T> T any(List<T> values) {
    return values.get(random.nextInt(values.size()));
  }
}
