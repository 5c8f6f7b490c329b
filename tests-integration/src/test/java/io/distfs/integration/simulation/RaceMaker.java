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
  private static final int EPISODES_MAX = 7;
  private static final int[] BURST_MILLIS = {10, 40, 150, 600};

  /** Around a keep-alive, an election, an idle write lease and a read lease. */
  private static final int[] FAULT_MILLIS = {40, 300, 1500, 2500, 4000, 4000, 7000};

  private static final List<Action> OF_LEASES =
      List.of(
          LATE_MESSAGES,
          LATE_MESSAGES,
          LATE_MESSAGES,
          LATE_MESSAGES,
          LATE_MESSAGES,
          LATE_MESSAGES,
          CHANGE_LEADER,
          CHANGE_LEADER,
          CHANGE_LEADER,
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
          LATE_MESSAGES,
          CHANGE_LEADER,
          DRAIN);

  /** What is contended for; a target is as in {@link SharedFiles}. */
  private record Subject(
      List<Integer> targets,
      List<Action> reads,
      List<Action> writes,
      List<Action> events,
      Map<Knob, Integer> knobs) {}

  private static final List<Subject> SUBJECTS =
      List.of(
          new Subject(List.of(0), List.of(STAT), List.of(CHOWN), OF_LEASES, Map.of()),
          new Subject(
              List.of(0),
              List.of(STAT),
              List.of(CHOWN, CHOWN, MOVE_DIRECTORY),
              OF_LEASES,
              Map.of()),
          new Subject(
              List.of(0, 0, 2),
              List.of(STAT, LOOKUP_LINK),
              List.of(CHOWN, LINK, LINK),
              OF_LEASES,
              Map.of(Knob.KERNEL_MILLIS, 1000)),
          new Subject(
              List.of(0, 0, 1),
              List.of(LOOKUP, LOOKUP, LIST),
              List.of(PUT, SYMLINK, UNLINK, RENAME),
              OF_LEASES,
              Map.of(Knob.KERNEL_MILLIS, 1000)),
          new Subject(
              List.of(0, 3), List.of(READ, READ_LOG), List.of(WRITE, APPEND), OF_LEASES, Map.of()),
          new Subject(
              List.of(0),
              List.of(PEEK),
              List.of(OVERWRITE_FILE, OVERWRITE_FILE, OVERWRITE_FILE, FSYNC, FSYNC, JOURNAL_FILE),
              OF_BLOCKS,
              Map.of(Knob.LAST_DRAIN, 1)),
          new Subject(
              List.of(0, 2),
              List.of(),
              List.of(CREATE_FILE, REMOVE_FILE, FSYNC),
              List.of(ABANDON_MOUNT, KILL_MOUNT, CHANGE_LEADER, EMPTY_TRASH, SNAPSHOT),
              Map.of(Knob.TRASH, 1)));

  private final RandomGenerator calls;
  private final RandomGenerator faults;
  private final Subject subject;
  private final Map<Knob, Integer> knobs;
  private final List<Step> steps = new ArrayList<>();

  private RaceMaker(long seed, Map<Knob, Integer> drawn) {
    calls = Simulator.stream(seed, "calls");
    faults = Simulator.stream(seed, "faults");
    subject = any(calls, SUBJECTS);
    knobs = new EnumMap<>(drawn);
    knobs.putAll(subject.knobs);
    if (subject.events.equals(OF_LEASES)) {
      // More servers and their last checks would only cost time.
      List.of(Knob.SERVERS, Knob.DISKS, Knob.LAST_DRAIN, Knob.LAST_LOSSES).forEach(knobs::remove);
    }
  }

  static Scenario of(long seed, Map<Knob, Integer> drawn) {
    RaceMaker maker = new RaceMaker(seed, drawn);
    long at = 0;
    for (int left = 3 + maker.calls.nextInt(EPISODES_MAX - 2); left > 0; left--) {
      at = maker.addEpisode(at);
    }
    return new Scenario(maker.knobs, maker.steps);
  }

  /** Returns its end. */
  private long addEpisode(long from) {
    int burst = BURST_MILLIS[calls.nextInt(BURST_MILLIS.length)];
    int length = FAULT_MILLIS[faults.nextInt(FAULT_MILLIS.length)];
    long struck = from + burst;
    int mounts = Objects.requireNonNull(knobs.get(Knob.MOUNTS));
    int victim = faults.nextInt(mounts);
    for (int count = 1 + faults.nextInt(3); count > 0; count--) {
      Action action = any(faults, subject.events);
      int actor =
          action.kind != Action.Kind.MOUNT_FAULT
              ? faults.nextInt(8)
              : faults.nextInt(4) > 0 ? victim : faults.nextInt(mounts);
      long at = struck + faults.nextInt(burst / 2);
      steps.add(
          new Step(
              at,
              action,
              actor,
              faults.nextInt(4) > 0 ? length : faults.nextInt(length),
              faults.nextInt(1000)));
    }
    for (int mount = 0; mount < mounts; mount++) {
      List<Action> role = drawRole();
      addCalls(mount, role, from, 2 * burst, 10);
      addCalls(mount, calls.nextBoolean() ? role : drawRole(), struck, length, 6);
      addCalls(mount, calls.nextBoolean() ? role : drawRole(), struck + length, burst, 6);
    }
    return struck + length + burst + calls.nextInt(1000);
  }

  private List<Action> drawRole() {
    return switch (calls.nextInt(8)) {
      case 0, 1, 2 -> subject.reads;
      case 3, 4, 5 -> subject.writes;
      case 6 -> Stream.concat(subject.reads.stream(), subject.writes.stream()).toList();
      default -> List.of();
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
