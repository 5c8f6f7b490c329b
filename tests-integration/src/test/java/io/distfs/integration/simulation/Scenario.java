package io.distfs.integration.simulation;

import io.distfs.rules.row.Level;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A cluster, and what happens to it. As text it has a line for each knob ({@code servers 3}) and
 * each {@link Step}; {@code #} begins a comment.
 */
record Scenario(Map<Knob, Integer> knobs, List<Step> steps) {
  static final int CALLERS_PER_MOUNT = 2;

  /** A setting, with the values that a seed draws from. The first is the plainest. */
  @SuppressWarnings("ImmutableEnumChecker") // the array is private
  enum Knob {
    SERVERS(3, 3, 4, 5),
    MOUNTS(2, 3, 3, 4),
    REPLICAS(3, 3, 3, 2),
    DISKS(1, 1, 2),
    CAPACITY_MIB(8192, 8192, 8192, 8192, 8192, 8192, 8192, 12),
    SESSION_SECONDS(10, 10, 20),
    HEAL_SECONDS(600, 5, 5, 15),
    /** The server, from 0, that the faults of disks strike. */
    VICTIM(0, 1, 2),
    SNAPSHOT_ENTRIES(100_000, 200, 30),
    LATENCY_MICROS(200, 30, 2000),
    FSYNC_MICROS(500, 50, 5000, 20_000),
    SKEW_MILLIS(0, 0, 400),
    REMOTE(0, 1),
    /** A bit for each mount that does not write behind. */
    SYNCHRONOUS(0, 0, 0, 1, 2, 15),
    /** For how long the kernel caches directory entries and attributes. */
    KERNEL_MILLIS(0, 0, 100, 1000),
    YIELDS_PER_MILLE(0, 10, 50, 200),
    STALLS_PER_MILLE(0, 2, 10, 60),
    COMPRESSION(0, 1, 2),
    DEDUP(0, 1),
    TRASH(0, 1),
    QUOTA_KIB(0, 0, 1 << 20, 2048, 0, 0, 100 << 10, 2048),
    SCHEDULE(0, 0, 0, 1),
    /** After the faults, the server that was struck last is drained. */
    LAST_DRAIN(0, 0, 1),
    /** Before the last reads, servers fail one after the other, and are healed. */
    LAST_LOSSES(0, 0, 1),
    /** How long the victim's tasks run before it serves, at each start. */
    START_MILLIS(0, 0, 0, 0, 0, 300, 2500),
    /**
     * Leaders use a {@link RandomGrantPolicy}. No seed chooses it: {@code --random-policy} does.
     */
    RANDOM_POLICY(0),
    /** The feature level. Only {@link SuccessionMaker} chooses another. */
    LEVEL(Level.HIGHEST);

    private final int[] values;

    Knob(int... values) {
      this.values = values;
    }

    int plainest() {
      return values[0];
    }

    /**
     * A knob without a choice takes no random number, so it does not shift the seeds' scenarios.
     */
    int draw(RandomGenerator random) {
      return values.length == 1 ? values[0] : values[random.nextInt(values.length)];
    }
  }

  Scenario {
    knobs = Collections.unmodifiableMap(new TreeMap<>(knobs));
    steps = steps.stream().sorted(Comparator.comparingLong(Step::atMillis)).toList();
  }

  static Scenario parse(String text) {
    Map<Knob, Integer> knobs = new EnumMap<>(Knob.class);
    List<Step> steps = new ArrayList<>();
    for (String line : text.lines().map(all -> all.replaceAll("#.*", "").strip()).toList()) {
      String[] words = line.split("\\s+", -1);
      if (words.length == 2) {
        knobs.put(Knob.valueOf(words[0].toUpperCase(Locale.ROOT)), Integer.parseInt(words[1]));
      } else if (!line.isEmpty()) {
        steps.add(Step.parse(words));
      }
    }
    return new Scenario(knobs, steps);
  }

  int get(Knob knob) {
    return knobs.getOrDefault(knob, knob.plainest());
  }

  boolean has(Knob knob) {
    return get(knob) != 0;
  }

  boolean changesClasses() {
    return steps.stream().anyMatch(step -> step.action() == Action.SET_CLASS);
  }

  boolean hasTenants() {
    return steps.stream().anyMatch(step -> step.action().kind == Action.Kind.TENANT);
  }

  boolean healsSoon() {
    return get(Knob.HEAL_SECONDS) < Knob.HEAL_SECONDS.plainest();
  }

  Scenario with(List<Step> others) {
    return new Scenario(knobs, others);
  }

  Scenario with(Knob knob, int value) {
    Map<Knob, Integer> others = new TreeMap<>(knobs);
    others.put(knob, value);
    return new Scenario(others, steps);
  }

  Scenario without(Knob knob) {
    Map<Knob, Integer> others = new TreeMap<>(knobs);
    others.remove(knob);
    return new Scenario(others, steps);
  }

  @Override
  public String toString() {
    return Stream.concat(
            knobs.entrySet().stream()
                .filter(knob -> knob.getValue() != knob.getKey().plainest())
                .map(knob -> knob.getKey().name().toLowerCase(Locale.ROOT) + " " + knob.getValue()),
            steps.stream().map(Step::toString))
        .collect(Collectors.joining("\n", "", "\n"));
  }
}
