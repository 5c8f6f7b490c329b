package io.distfs.integration.simulation;

import static io.distfs.integration.simulation.Action.ABANDON_MOUNT;
import static io.distfs.integration.simulation.Action.APPEND;
import static io.distfs.integration.simulation.Action.APPEND_FILE;
import static io.distfs.integration.simulation.Action.BLACKOUT;
import static io.distfs.integration.simulation.Action.BREAK_DISK;
import static io.distfs.integration.simulation.Action.CHANGE_LEADER;
import static io.distfs.integration.simulation.Action.CHMOD;
import static io.distfs.integration.simulation.Action.CHMOD_IN_LARGE;
import static io.distfs.integration.simulation.Action.CHURN_FILE;
import static io.distfs.integration.simulation.Action.COMPACT;
import static io.distfs.integration.simulation.Action.CREATE_FILE;
import static io.distfs.integration.simulation.Action.CUT_POWER;
import static io.distfs.integration.simulation.Action.DELAY_MOUNT;
import static io.distfs.integration.simulation.Action.DELIVER;
import static io.distfs.integration.simulation.Action.DRAIN;
import static io.distfs.integration.simulation.Action.EMPTY_TRASH;
import static io.distfs.integration.simulation.Action.FILL_DISK;
import static io.distfs.integration.simulation.Action.FSYNC;
import static io.distfs.integration.simulation.Action.INSPECT_DELIVERY;
import static io.distfs.integration.simulation.Action.ISOLATE_MOUNT;
import static io.distfs.integration.simulation.Action.ISOLATE_SERVER;
import static io.distfs.integration.simulation.Action.JOURNAL_FILE;
import static io.distfs.integration.simulation.Action.KILL_MOUNT;
import static io.distfs.integration.simulation.Action.KILL_SERVER;
import static io.distfs.integration.simulation.Action.LATE_COPIES;
import static io.distfs.integration.simulation.Action.LATE_MESSAGES;
import static io.distfs.integration.simulation.Action.LINK;
import static io.distfs.integration.simulation.Action.LIST;
import static io.distfs.integration.simulation.Action.LIST_LARGE;
import static io.distfs.integration.simulation.Action.LOCK;
import static io.distfs.integration.simulation.Action.LOOKUP;
import static io.distfs.integration.simulation.Action.LOOKUP_LINK;
import static io.distfs.integration.simulation.Action.MOVE_DIRECTORY;
import static io.distfs.integration.simulation.Action.OVERWRITE_FILE;
import static io.distfs.integration.simulation.Action.PAUSE_MOUNT;
import static io.distfs.integration.simulation.Action.PEEK;
import static io.distfs.integration.simulation.Action.PUT;
import static io.distfs.integration.simulation.Action.READ;
import static io.distfs.integration.simulation.Action.READ_LOG;
import static io.distfs.integration.simulation.Action.REMOVE_FILE;
import static io.distfs.integration.simulation.Action.RENAME;
import static io.distfs.integration.simulation.Action.RESET_MOUNT;
import static io.distfs.integration.simulation.Action.RESET_SERVER;
import static io.distfs.integration.simulation.Action.SNAPSHOT;
import static io.distfs.integration.simulation.Action.STAT;
import static io.distfs.integration.simulation.Action.STAT_IN_LARGE;
import static io.distfs.integration.simulation.Action.SYMLINK;
import static io.distfs.integration.simulation.Action.UNLINK;
import static io.distfs.integration.simulation.Action.UNLINK_IN_LARGE;
import static io.distfs.integration.simulation.Action.UNMOUNT;
import static io.distfs.integration.simulation.Action.WRITE;

import io.distfs.integration.simulation.Scenario.Knob;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Draws scenarios in which a few kinds of calls contend for one thing. In each episode every mount
 * has a role, and faults begin together, in the middle of its calls. A mount that only reads keeps
 * its cache, and so shows whether that is stale.
 */
final class RaceMaker {

  private static final List<Integer> BURST_MILLIS = List.of(10, 20, 60, 300);

  /** Around a keep-alive, an election, an idle write lease and a read lease. */
  private static final List<Integer> FAULT_MILLIS = List.of(40, 300, 1200, 2500, 3500, 5500);

  private static final List<Integer> GAP_MILLIS = List.of(20, 100, 100, 700);

  /** On average. The others are short, and so cost little. */
  private static final int EPISODES_WITH_FAULTS = 12;

  private static final List<Action> OF_LEASES =
      List.of(
          CHANGE_LEADER,
          CHANGE_LEADER,
          CHANGE_LEADER,
          CHANGE_LEADER,
          CHANGE_LEADER,
          ISOLATE_MOUNT,
          ISOLATE_MOUNT,
          DELAY_MOUNT,
          RESET_MOUNT,
          ISOLATE_SERVER,
          PAUSE_MOUNT);
  private static final List<Action> OF_BLOCKS =
      List.of(COMPACT, KILL_SERVER, KILL_SERVER, CUT_POWER, RESET_SERVER, CHANGE_LEADER, DRAIN);

  /** The least that shows a race of leases: more servers, and their last checks, only cost time. */
  private static final Map<Knob, Integer> SMALL =
      Map.of(
          Knob.SERVERS,
          3,
          Knob.MOUNTS,
          3,
          Knob.DISKS,
          1,
          Knob.SESSION_SECONDS,
          8,
          Knob.LAST_DRAIN,
          0,
          Knob.LAST_LOSSES,
          0);

  /** What is contended for; a target is as in {@link SharedFiles}. */
  private record Subject(
      int episodes,
      List<Integer> targets,
      List<Action> reads,
      List<Action> writes,
      List<Action> events,
      Map<Knob, Integer> knobs) {
    static Subject leased(
        List<Integer> targets, List<Action> reads, List<Action> writes, int kernelMillis) {
      Map<Knob, Integer> knobs = new EnumMap<>(SMALL);
      knobs.put(Knob.KERNEL_MILLIS, kernelMillis);
      return new Subject(28, targets, reads, writes, OF_LEASES, knobs);
    }
  }

  private static final List<Subject> SUBJECTS =
      List.of(
          Subject.leased(List.of(0), List.of(STAT), List.of(CHMOD), 0),
          Subject.leased(List.of(0), List.of(STAT), List.of(CHMOD, MOVE_DIRECTORY), 0),
          Subject.leased(
              List.of(0, 2),
              List.of(STAT, LOOKUP_LINK, LOOKUP_LINK, LOOKUP_LINK),
              List.of(CHMOD, CHMOD, LINK),
              1000),
          Subject.leased(
              List.of(0, 0, 1),
              List.of(LOOKUP, LOOKUP, LIST),
              List.of(PUT, SYMLINK, UNLINK, RENAME),
              1000),
          Subject.leased(List.of(0, 3), List.of(READ, READ_LOG), List.of(WRITE, APPEND), 100),
          new Subject(
              3,
              List.of(0),
              List.of(PEEK),
              List.of(
                  OVERWRITE_FILE,
                  OVERWRITE_FILE,
                  OVERWRITE_FILE,
                  FSYNC,
                  FSYNC,
                  JOURNAL_FILE,
                  CHURN_FILE),
              OF_BLOCKS,
              Map.of(Knob.LAST_DRAIN, 1)),
          new Subject(
              4,
              List.of(0, 2),
              List.of(),
              List.of(CREATE_FILE, REMOVE_FILE, FSYNC),
              List.of(
                  ABANDON_MOUNT, ABANDON_MOUNT, KILL_MOUNT, CHANGE_LEADER, EMPTY_TRASH, SNAPSHOT),
              Map.of(Knob.TRASH, 1)),
          new Subject(
              5,
              List.of(0),
              List.of(LOCK, READ_LOG),
              List.of(LOCK, APPEND),
              List.of(
                  KILL_MOUNT, PAUSE_MOUNT, ISOLATE_MOUNT, UNMOUNT, ABANDON_MOUNT, CHANGE_LEADER),
              SMALL),
          new Subject(
              2,
              List.of(0, 2),
              List.of(PEEK),
              List.of(CREATE_FILE, APPEND_FILE),
              OF_BLOCKS,
              Map.of(
                  Knob.SERVERS, 5, Knob.REPLICAS, 2, Knob.HEAL_SECONDS, 5, Knob.LAST_LOSSES, 1)));

  /** Slow disks keep uploads in flight, so that a fault leaves blocks that the drain must clear. */
  private static final Subject BROKEN_UPLOADS =
      new Subject(
          3,
          List.of(0, 2),
          List.of(),
          List.of(CREATE_FILE, CREATE_FILE, APPEND_FILE, FSYNC),
          List.of(BREAK_DISK, BREAK_DISK, KILL_SERVER),
          Map.of(Knob.SERVERS, 4, Knob.DISKS, 1, Knob.FSYNC_MICROS, 20_000, Knob.LAST_DRAIN, 1));

  private static final Subject LARGE_DIRECTORY =
      new Subject(
          4,
          List.of(0),
          List.of(LIST_LARGE, STAT_IN_LARGE),
          List.of(UNLINK_IN_LARGE, CHMOD_IN_LARGE),
          OF_LEASES,
          SMALL);

  private static final Subject DELIVERIES =
      new Subject(
          2,
          List.of(0),
          List.of(INSPECT_DELIVERY, FSYNC),
          List.of(DELIVER),
          List.of(
              KILL_MOUNT,
              KILL_MOUNT,
              BLACKOUT,
              BLACKOUT,
              BREAK_DISK,
              ISOLATE_MOUNT,
              UNMOUNT,
              KILL_SERVER,
              CHANGE_LEADER,
              FILL_DISK),
          Map.of(Knob.FSYNC_MICROS, 20_000, Knob.LAST_DRAIN, 0, Knob.LAST_LOSSES, 0));

  /** Files are overwritten between the build of a compacted block and its commit. */
  private static final Subject COMPACTIONS =
      new Subject(8, List.of(0), List.of(PEEK), List.of(CHURN_FILE), List.of(COMPACT), SMALL);

  /** Mounts vanish with write leases on directories whose removed files are due for the trash. */
  private static final Subject LEASED_REMOVALS =
      new Subject(
          10,
          List.of(0),
          List.of(REMOVE_FILE),
          List.of(REMOVE_FILE, REMOVE_FILE, FSYNC),
          List.of(ABANDON_MOUNT, KILL_MOUNT),
          Map.of(
              Knob.MOUNTS,
              4,
              Knob.TRASH,
              1,
              Knob.SYNCHRONOUS,
              0,
              Knob.LAST_DRAIN,
              0,
              Knob.LAST_LOSSES,
              0));

  /** These have few variations or cost more, and get fewer seeds than the other subjects. */
  private static final List<Subject> RARE =
      List.of(BROKEN_UPLOADS, LARGE_DIRECTORY, DELIVERIES, COMPACTIONS, LEASED_REMOVALS);

  private static final int SEEDS_PER_RARE = 20;

  private final RandomGenerator calls;
  private final RandomGenerator faults;
  private final Subject subject;
  private final int mounts;
  private final List<Step> steps = new ArrayList<>();

  private RaceMaker(long seed, Map<Knob, Integer> knobs) {
    calls = Simulator.stream(seed, "calls");
    faults = Simulator.stream(seed, "faults");
    int rare = Simulator.stream(seed, "uploads").nextInt(SEEDS_PER_RARE);
    subject = rare < RARE.size() ? RARE.get(rare) : any(calls, SUBJECTS);
    knobs.putAll(subject.knobs);
    mounts = Objects.requireNonNull(knobs.get(Knob.MOUNTS));
  }

  static Scenario of(long seed, Map<Knob, Integer> drawn) {
    Map<Knob, Integer> knobs = new EnumMap<>(drawn);
    RaceMaker maker = new RaceMaker(seed, knobs);
    long at = 0;
    for (int left = maker.subject.episodes; left > 0; left--) {
      at = maker.addEpisode(at);
    }
    return new Scenario(knobs, maker.steps);
  }

  /** Returns its end. */
  private long addEpisode(long from) {
    int burst = any(calls, BURST_MILLIS);
    boolean isCalm =
        subject.episodes > EPISODES_WITH_FAULTS
            && faults.nextInt(subject.episodes) >= EPISODES_WITH_FAULTS;
    int length = isCalm ? burst : any(faults, FAULT_MILLIS);
    long struck = from + burst;
    long over = struck + length;
    int first = calls.nextInt(mounts);
    if (!isCalm) {
      addFaults(struck, burst, length, first);
      // Should a session be lost, only the calls of this episode are then in doubt.
      for (int mount = 0; mount < mounts; mount++) {
        addCalls(mount, List.of(FSYNC), Math.max(0, from - 10), 1, 1);
      }
    }
    // Mounts that contend get few leases, so they often begin one after the other.
    int stagger = calls.nextInt(4) > 0 ? burst : 0;
    int countMax = calls.nextBoolean() ? 4 : 10;
    List<List<Action>> roles = drawRoles();
    for (int turn = 0; turn < mounts; turn++) {
      int mount = (first + turn) % mounts;
      List<Action> role = roles.get(turn % roles.size());
      long begin = from + (long) turn * stagger;
      addCalls(mount, role, begin, 1, 1);
      addCalls(mount, role, begin, burst + burst / 4, 1 + calls.nextInt(countMax));
      addCalls(mount, role, from + (long) mounts * stagger, burst, calls.nextInt(3));
      addCalls(mount, role, struck + burst, length, calls.nextInt(4));
      addCalls(
          mount,
          calls.nextInt(4) > 0 ? subject.reads : role,
          over + burst,
          burst,
          calls.nextInt(3));
    }
    long end = over + 3L * burst + any(calls, GAP_MILLIS);
    addCalls(first, subject.reads, end - 1, 1, 1);
    return end;
  }

  private void addFaults(long from, int burst, int length, int victim) {
    if (subject.writes.contains(CHURN_FILE) && faults.nextBoolean()) {
      steps.add(new Step(from, COMPACT, 0, 0, 0));
      steps.add(new Step(from, LATE_COPIES, 0, length, 0));
    }
    for (int count = faults.nextInt(3); count > 0; count--) {
      Action action = any(faults, subject.events);
      int actor = action.kind == Action.Kind.MOUNT_FAULT ? victim : faults.nextInt(8);
      steps.add(
          new Step(from + faults.nextInt(burst), action, actor, length, faults.nextInt(1000)));
    }
    switch (faults.nextInt(5)) {
      case 0 -> addDelay(from, burst, length, victim, Delay.OF_COMMANDS);
      case 1 -> addDelay(from, burst, length, victim, faults.nextInt(Delay.KINDS));
      case 2 -> {
        for (int choice = 0; choice < mounts * Delay.KINDS; choice++) {
          if (faults.nextInt(5) == 0) {
            addDelay(from, burst, length, choice / Delay.KINDS, choice % Delay.KINDS);
          }
        }
      }
      case 3 -> { // as if one service of the leader were slow
        int kind = faults.nextBoolean() ? Delay.OF_HAND_OVERS : faults.nextInt(Delay.KINDS);
        IntStream.range(0, mounts).forEach(mount -> addDelay(from, burst, length, mount, kind));
      }
      default -> {}
    }
  }

  private void addDelay(long from, int burst, int length, int mount, int kind) {
    int millis = faults.nextInt(4) > 0 ? length + burst : faults.nextInt(length);
    steps.add(new Step(from - faults.nextInt(burst), LATE_MESSAGES, mount, millis, kind));
  }

  /** Either each mount makes another kind of call, or each reads or writes by chance. */
  private List<List<Action>> drawRoles() {
    List<Action> all = Stream.concat(subject.reads.stream(), subject.writes.stream()).toList();
    if (calls.nextInt(3) == 0) {
      List<List<Action>> roles = new ArrayList<>(all.stream().distinct().map(List::of).toList());
      Collections.shuffle(roles, calls);
      return List.copyOf(roles);
    }
    List<List<Action>> choices =
        List.of(subject.reads, subject.reads, subject.writes, subject.writes, subject.writes, all);
    return Stream.generate(() -> any(calls, choices)).limit(mounts).toList();
  }

  private void addCalls(int mount, List<Action> role, long from, int millis, int count) {
    for (int i = 0; i < count && !role.isEmpty(); i++) {
      int caller = mount * Scenario.CALLERS_PER_MOUNT + calls.nextInt(Scenario.CALLERS_PER_MOUNT);
      steps.add(
          new Step(
              from + calls.nextInt(millis),
              any(calls, role),
              caller,
              any(calls, subject.targets),
              calls.nextInt(1000)));
    }
  }

  private static <T> T any(RandomGenerator random, List<T> values) {
    return values.get(random.nextInt(values.size()));
  }
}
