package io.distfs.integration.simulation;

import static io.distfs.integration.simulation.Action.ABANDON_MOUNT;
import static io.distfs.integration.simulation.Action.APPEND;
import static io.distfs.integration.simulation.Action.CHANGE_LEADER;
import static io.distfs.integration.simulation.Action.CHOWN;
import static io.distfs.integration.simulation.Action.COMPACT;
import static io.distfs.integration.simulation.Action.CREATE_FILE;
import static io.distfs.integration.simulation.Action.CUT_POWER;
import static io.distfs.integration.simulation.Action.DELAY_MOUNT;
import static io.distfs.integration.simulation.Action.DRAIN;
import static io.distfs.integration.simulation.Action.EMPTY_TRASH;
import static io.distfs.integration.simulation.Action.FSYNC;
import static io.distfs.integration.simulation.Action.ISOLATE_MOUNT;
import static io.distfs.integration.simulation.Action.ISOLATE_SERVER;
import static io.distfs.integration.simulation.Action.JOURNAL_FILE;
import static io.distfs.integration.simulation.Action.KILL_MOUNT;
import static io.distfs.integration.simulation.Action.KILL_SERVER;
import static io.distfs.integration.simulation.Action.LATE_MESSAGES;
import static io.distfs.integration.simulation.Action.LINK;
import static io.distfs.integration.simulation.Action.LIST;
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
import static io.distfs.integration.simulation.Action.SYMLINK;
import static io.distfs.integration.simulation.Action.UNLINK;
import static io.distfs.integration.simulation.Action.WRITE;

import io.distfs.integration.simulation.Scenario.Knob;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Draws scenarios in which a few kinds of calls contend for one thing. In each episode every mount
 * has a role, and faults begin together, in the middle of its calls. A mount that only reads keeps
 * its cache, and so shows whether that is stale.
 */
final class RaceMaker {

  private static final List<Integer> BURST_MILLIS = List.of(10, 40, 150, 600);

  /** Around a keep-alive, an election, an idle write lease and a read lease. */
  private static final List<Integer> FAULT_MILLIS = List.of(40, 300, 1200, 2500, 3500, 5500);

  private static final List<Integer> GAP_MILLIS = List.of(20, 300, 1200);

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
      List.of(
          COMPACT,
          COMPACT,
          COMPACT,
          KILL_SERVER,
          KILL_SERVER,
          CUT_POWER,
          RESET_SERVER,
          CHANGE_LEADER,
          DRAIN);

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
      return new Subject(14, targets, reads, writes, OF_LEASES, knobs);
    }
  }

  private static final List<Subject> SUBJECTS =
      List.of(
          Subject.leased(List.of(0), List.of(STAT), List.of(CHOWN), 0),
          Subject.leased(List.of(0), List.of(STAT), List.of(CHOWN, MOVE_DIRECTORY), 0),
          Subject.leased(
              List.of(0, 0, 2),
              List.of(STAT, LOOKUP_LINK, LOOKUP_LINK),
              List.of(CHOWN, LINK, LINK),
              1000),
          Subject.leased(
              List.of(0, 0, 1),
              List.of(LOOKUP, LOOKUP, LIST),
              List.of(PUT, SYMLINK, UNLINK, RENAME),
              1000),
          Subject.leased(List.of(0, 3), List.of(READ, READ_LOG), List.of(WRITE, APPEND), 100),
          new Subject(
              4,
              List.of(0),
              List.of(PEEK),
              List.of(OVERWRITE_FILE, OVERWRITE_FILE, OVERWRITE_FILE, FSYNC, FSYNC, JOURNAL_FILE),
              OF_BLOCKS,
              Map.of(Knob.LAST_DRAIN, 1)),
          new Subject(
              4,
              List.of(0, 2),
              List.of(),
              List.of(CREATE_FILE, REMOVE_FILE, FSYNC),
              List.of(
                  ABANDON_MOUNT, ABANDON_MOUNT, KILL_MOUNT, CHANGE_LEADER, EMPTY_TRASH, SNAPSHOT),
              Map.of(Knob.TRASH, 1)));

  private final RandomGenerator calls;
  private final RandomGenerator faults;
  private final Subject subject;
  private final int mounts;
  private final List<Step> steps = new ArrayList<>();

  private RaceMaker(long seed, Map<Knob, Integer> knobs) {
    calls = Simulator.stream(seed, "calls");
    faults = Simulator.stream(seed, "faults");
    subject = any(calls, SUBJECTS);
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
    int length = any(faults, FAULT_MILLIS);
    long struck = from + burst;
    long over = struck + length;
    int first = calls.nextInt(mounts);
    addFaults(struck, burst, length, first);
    // Mounts that contend get few leases, so one is often alone at first.
    boolean isAlone = calls.nextInt(3) > 0;
    for (int mount = 0; mount < mounts; mount++) {
      List<Action> role = drawRole();
      boolean waits = isAlone && mount != first;
      addCalls(
          mount, role, waits ? struck + burst / 2 : from, waits ? burst : 2 * burst, waits ? 3 : 8);
      addCalls(mount, calls.nextInt(4) > 0 ? role : drawRole(), struck, length, 5);
      addCalls(mount, calls.nextBoolean() ? subject.reads : role, over, burst, 3);
    }
    long end = over + burst + any(calls, GAP_MILLIS);
    addCalls(first, subject.reads, end - 1, 1, 2);
    return end;
  }

  private void addFaults(long from, int burst, int length, int victim) {
    for (int count = faults.nextInt(3); count > 0; count--) {
      Action action = any(faults, subject.events);
      int actor = action.kind == Action.Kind.MOUNT_FAULT ? victim : faults.nextInt(8);
      steps.add(
          new Step(from + faults.nextInt(burst), action, actor, length, faults.nextInt(1000)));
    }
    int percent = faults.nextBoolean() ? 5 : 20;
    for (int mount = 0; mount < mounts; mount++) {
      for (int kind = 0; kind < Delay.KINDS; kind++) {
        if (faults.nextInt(100) < (mount == victim ? percent + 10 : percent / 2)) {
          int millis = faults.nextInt(3) > 0 ? length : faults.nextInt(length);
          steps.add(new Step(from - faults.nextInt(burst / 2), LATE_MESSAGES, mount, millis, kind));
        }
      }
    }
  }

  private List<Action> drawRole() {
    return switch (calls.nextInt(8)) {
      case 0, 1, 2 -> subject.reads;
      case 3, 4 -> subject.writes;
      case 5, 6 -> List.of(any(calls, subject.writes));
      default -> Stream.concat(subject.reads.stream(), subject.writes.stream()).toList();
    };
  }

  private void addCalls(int mount, List<Action> role, long from, int millis, int countMax) {
    for (int count = role.isEmpty() ? 0 : calls.nextInt(countMax + 1); count > 0; count--) {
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
