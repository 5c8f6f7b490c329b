package io.distfs.integration.nemesis;

import io.distfs.shared.error.Errno;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What goes wrong in a round, and when: the same for the same seed. No server has two faults at a
 * time. Immutable.
 */
record Scenario(long seed, int servers, List<Fault> faults) {
  /** After which a server begins with an empty disk. */
  private static final List<Fault.Kind> LAST = List.of(Fault.Kind.NEW_DISK, Fault.Kind.OLD_FOLDER);

  /** One of these begins each round, so that the other faults meet its repair. */
  private static final List<Fault.Kind> FIRST =
      List.of(Fault.Kind.LEADER_METADATA, Fault.Kind.FOLLOWER_METADATA, Fault.Kind.BIT_ROT);

  /** Those that may come at any time. */
  private static final List<Fault.Kind> KINDS =
      Stream.of(Fault.Kind.values())
          .filter(kind -> !LAST.contains(kind) && !FIRST.contains(kind))
          .toList();

  /** The rounds with these seeds change storage classes. */
  static final long CLASS_SEED_FIRST = 1002;

  static final int CLASS_SEEDS = 4;

  /** The clients have begun by then. */
  private static final int FIRST_MILLIS = 2000;

  private static final int FAULTS_MIN = 3;
  private static final int FAULTS_MAX = 6;
  private static final int LONG_MILLIS_MIN = 800;
  private static final int LONG_MILLIS_MAX = 4000;

  /** For clients to meet what a fault has left; the next one waits for the servers besides. */
  private static final int RETURN_MILLIS = 500;

  private static final int QUIET_MILLIS_MAX = 2500;

  Scenario {
    faults = faults.stream().sorted(Comparator.comparingInt(Fault::beginMillis)).toList();
  }

  /** Of a seed, for so many servers. */
  static Scenario of(long seed, int servers) {
    SplittableRandom random = new SplittableRandom(seed);
    // Half of the rounds leave a majority at all times, and there nobody may notice anything.
    boolean spares = random.nextBoolean();
    List<Fault> faults = new ArrayList<>();
    int[] free = new int[servers + 1];
    int at = FIRST_MILLIS + random.nextInt(1000);
    int count = spares ? FAULTS_MIN : random.nextInt(FAULTS_MIN, FAULTS_MAX + 1);
    for (int i = 0; i < count; i++) {
      Fault.Kind kind =
          spares && i == count - 1 && random.nextBoolean()
              ? LAST.get(random.nextInt(LAST.size()))
              : KINDS.get(random.nextInt(KINDS.size()));
      List<Integer> hit =
          kind == Fault.Kind.READ_ONLY ? List.of(Ensemble.ON_EXT4) : hit(random, servers, spares);
      int begin = at;
      for (int server : hit) {
        begin = Math.max(begin, free[server]);
      }
      int end = begin + random.nextInt(LONG_MILLIS_MIN, LONG_MILLIS_MAX);
      hit.forEach(server -> free[server] = end + 100);
      faults.add(new Fault(kind, hit, begin, end));
      at = spares ? end + RETURN_MILLIS : begin + random.nextInt(QUIET_MILLIS_MAX);
    }
    Fault.Kind first = FIRST.get(Math.floorMod(seed, FIRST.size()));
    List<Integer> hit =
        first == Fault.Kind.BIT_ROT
            ? hit(random, servers, spares || changesClasses(seed))
            : List.of();
    int end = FIRST_MILLIS - RETURN_MILLIS;
    faults.add(new Fault(first, hit, end - 1, end));
    return new Scenario(seed, servers, faults);
  }

  private static List<Integer> hit(SplittableRandom random, int servers, boolean one) {
    int first = 1 + random.nextInt(servers);
    if (one || random.nextInt(3) > 0) {
      return List.of(first);
    }
    return random.nextBoolean()
        ? IntStream.rangeClosed(1, servers).boxed().toList()
        : IntStream.rangeClosed(1, servers).filter(server -> server != first).boxed().toList();
  }

  /** Whether the clients use the data services. One round in five goes without. */
  boolean hasDataServices() {
    return Math.floorMod(seed, 5) != 1;
  }

  /** Which file is damaged, if the round has such a fault. */
  MetadataRot metadataRot() {
    List<MetadataRot> all = List.of(MetadataRot.values());
    return all.get(Math.floorMod(seed / FIRST.size(), all.size()));
  }

  /** Whether there is damage that only a scrub is sure to find. */
  boolean hasRot() {
    return FIRST.stream().anyMatch(this::has);
  }

  boolean has(Fault.Kind kind) {
    return faults.stream().anyMatch(fault -> fault.kind() == kind);
  }

  /** Whether a server loses its blocks in the end. */
  boolean losesDisk() {
    return LAST.stream().anyMatch(this::has);
  }

  /** Whether more than half of the servers are well at any time, those not counted that return. */
  boolean leavesMajority() {
    return faults.stream().allMatch(fault -> 2 * illAt(fault.beginMillis()) < servers);
  }

  private long illAt(int millis) {
    return faults.stream()
        .filter(
            fault -> fault.beginMillis() <= millis && millis < fault.endMillis() + RETURN_MILLIS)
        .flatMap(fault -> fault.servers().stream())
        .distinct()
        .count();
  }

  /** What clients may be told where no majority is left, or none has room. */
  Set<Errno> excused() {
    if (leavesMajority()) {
      return Set.of();
    }
    boolean isFull = faults.stream().anyMatch(fault -> fault.kind() == Fault.Kind.FULL_DISK);
    return isFull
        ? Set.of(Errno.ETIMEDOUT, Errno.EIO, Errno.EHOSTDOWN, Errno.ENOSPC)
        : Set.of(Errno.ETIMEDOUT, Errno.EIO, Errno.EHOSTDOWN);
  }

  @Override
  public String toString() {
    return "seed %d, %s\n%s"
        .formatted(
            seed,
            leavesMajority() ? "a majority is always left" : "at times no majority is left",
            faults.stream().map(Fault::toString).collect(Collectors.joining("\n")));
  }

  /** Their code survives one failure, so bits rot on one server only. */
  static boolean changesClasses(long seed) {
    return seed >= CLASS_SEED_FIRST && seed < CLASS_SEED_FIRST + CLASS_SEEDS;
  }
}
