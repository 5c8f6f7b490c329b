package io.distfs.server.lease;

import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Time, a network that loses, repeats and delays, what is replicated, and what was true when. All
 * times are nanoseconds.
 */
final class ModelWorld {
  static final long SECOND = 1_000_000_000L;
  private static final int MOUNTS = 3;

  /** From then on all is well, and every call has to return. */
  private static final long WELL_AFTER = 45 * SECOND;

  private static final long END = 180 * SECOND;

  final SplittableRandom random;
  final List<Integer> directories;
  final List<String> names;
  final boolean brisk;
  final Map<SessionId, Session> sessions =
      new TreeMap<>(Comparator.comparingLong(SessionId::value));
  final List<ModelMount> mounts = new ArrayList<>();

  /** Names of directories, and values of files. */
  private final Map<String, Integer> bindings = new HashMap<>();

  private final Map<Integer, Integer> values = new HashMap<>();
  private final Map<String, List<Truth>> past = new HashMap<>();

  /** When calls that changed something returned, by their identity. */
  private final IdentityHashMap<Wish, Long> returned = new IdentityHashMap<>();

  private final PriorityQueue<Event> events = new PriorityQueue<>();
  private final long seed;
  private final boolean late;
  private long now;
  private long ordered;
  private int lastFile = 100;
  private int busy;
  @Nullable ModelLeader leader;

  /** The last one, which questions may still reach. */
  @Nullable ModelLeader deposed;

  long index;
  long term = 1;

  /** What the log has of a session: its last command, and the outcomes. */
  static final class Session {
    long last;
    boolean takesLeases;
    final Map<Long, Outcome> outcomes = new HashMap<>();
  }

  /** What became of a command; null for the file where there was none. */
  record Outcome(boolean done, boolean notYet, @Nullable Integer file) {}

  /** What somebody asks to be changed. */
  record Wish(SessionId by, String what, int directory, String name, int file, int value) {}

  private record Truth(long since, @Nullable Integer what, @Nullable Wish cause) {}

  private record Event(long at, long order, Runnable action) implements Comparable<Event> {
    @Override
    public int compareTo(Event other) {
      return at != other.at ? Long.compare(at, other.at) : Long.compare(order, other.order);
    }
  }

  ModelWorld(long seed) {
    this.seed = seed;
    this.random = new SplittableRandom(seed);
    this.directories = random.nextBoolean() ? List.of(1, 2) : List.of(1);
    this.names = random.nextBoolean() ? List.of("x", "y") : List.of("x");
    this.brisk = random.nextBoolean();
    this.late = random.nextBoolean();
    for (int i = 0; i < MOUNTS; i++) {
      mounts.add(new ModelMount(this, i));
    }
    leader = new ModelLeader(this);
  }

  long now() {
    return now;
  }

  void at(long delay, Runnable action) {
    events.add(new Event(now + delay, ordered++, action));
  }

  boolean isWell() {
    return now > WELL_AFTER;
  }

  /** Delivers a message: never, once or twice, and at any time. */
  void send(Runnable message) {
    if (isWell()) {
      at(SECOND / 1000, message);
      return;
    }
    int copies = random.nextInt(100) < 94 ? 1 : random.nextInt(2) * 2;
    for (int i = 0; i < copies; i++) {
      at((long) (random.nextDouble() * delayMax() * SECOND), message);
    }
  }

  private double delayMax() {
    int lot = random.nextInt(late ? 110 : 101);
    return lot < 50 ? 0.002 : lot < 75 ? 0.02 : lot < 90 ? 0.3 : lot < 100 ? 1 : 14;
  }

  void run() {
    busy = 2 * MOUNTS;
    for (ModelMount mount : mounts) {
      mount.begin(() -> busy--);
    }
    for (int i = random.nextInt(3); i > 0; i--) {
      at((long) (random.nextDouble(1, brisk ? 9 : 40) * SECOND), this::changeLeader);
    }
    if (random.nextBoolean()) {
      ModelMount one = mounts.get(random.nextInt(MOUNTS));
      long still = random.nextInt(3, 26) * SECOND;
      at(random.nextInt(1, 15) * SECOND, () -> one.standStill(still, random.nextBoolean()));
    }
    while (busy > 0) {
      Event next = events.remove();
      now = next.at();
      next.action().run();
      if (now > END) {
        throw wrong("somebody waits for ever");
      }
    }
  }

  private void changeLeader() {
    ModelLeader old = leader;
    if (old != null) {
      leader = null;
      deposed = old;
      old.depose();
      term++;
      at((long) (random.nextDouble(0.3, 3) * SECOND), () -> leader = new ModelLeader(this));
    }
  }

  AssertionError wrong(String what) {
    return new AssertionError(
        "at %.3f s: %s; run it again with -Ddistfs.lease.seed=%d"
            .formatted((double) now / SECOND, what, seed));
  }

  int newFile() {
    return ++lastFile;
  }

  static InodeId inode(int number) {
    return new InodeId(number);
  }

  @Nullable Integer file(int directory, String name) {
    return bindings.get(directory + name);
  }

  @Nullable Integer value(int file) {
    return values.get(file);
  }

  /** The {@link #content} of all inodes. */
  Map<Integer, Map<String, Integer>> contents() {
    Map<Integer, Map<String, Integer>> all = new HashMap<>();
    directories.forEach(directory -> all.put(directory, content(directory)));
    values.keySet().forEach(file -> all.put(file, content(file)));
    return all;
  }

  /** What an inode holds: names of a directory, the value of a file. */
  Map<String, Integer> content(int inode) {
    Map<String, Integer> content = new HashMap<>();
    if (directories.contains(inode)) {
      for (String name : names) {
        Integer file = file(inode, name);
        if (file != null) {
          content.put(name, file);
        }
      }
    } else {
      Integer value = value(inode);
      if (value != null) {
        content.put("", value);
      }
    }
    return content;
  }

  /** Carries a change out: from now on it is so. */
  Outcome apply(Wish wish) {
    String key = wish.directory() + wish.name();
    Integer there = bindings.get(key);
    switch (wish.what()) {
      case "make" -> {
        if (there != null) {
          return new Outcome(false, false, there);
        }
        become(wish, key, wish.file());
        become(wish);
      }
      case "write" -> {
        if (!values.containsKey(wish.file())) {
          return new Outcome(false, false, null);
        }
        become(wish);
      }
      case "drop" -> {
        if (there == null) {
          return new Outcome(false, false, null);
        }
        become(wish, key, null);
        return new Outcome(true, false, there);
      }
      default -> {
        if (there != null || !values.containsKey(wish.file())) {
          return new Outcome(false, false, there);
        }
        become(wish, key, wish.file());
      }
    }
    return new Outcome(true, false, wish.file());
  }

  private void become(Wish wish, String key, @Nullable Integer file) {
    if (file == null) {
      bindings.remove(key);
    } else {
      bindings.put(key, file);
    }
    past.computeIfAbsent(key, _ -> new ArrayList<>()).add(new Truth(now, file, wish));
  }

  private void become(Wish wish) {
    values.put(wish.file(), wish.value());
    past.computeIfAbsent("=" + wish.file(), _ -> new ArrayList<>())
        .add(new Truth(now, wish.value(), wish));
  }

  /** The call that wished this has returned. */
  void returned(Wish wish) {
    returned.put(wish, now);
  }

  /** Refuses what a call saw if there was no moment since its begin at which it was so. */
  void check(
      SessionId who,
      int directory,
      String name,
      @Nullable Integer file,
      @Nullable Integer value,
      long begin) {
    long named = whenSo(who, directory + name, file, begin);
    if (named < 0 || (file != null && whenSo(who, "=" + file, value, named) < 0)) {
      throw wrong(
          "mount %s saw %d/%s = %s with %s since %.3f s; it was %s, %s"
              .formatted(
                  who,
                  directory,
                  name,
                  file,
                  value,
                  (double) begin / SECOND,
                  past.get(directory + name),
                  past.get("=" + file)));
    }
  }

  /** Refuses a value that is read from an open file's pages now, if it is stale. */
  void checkContent(SessionId who, int file, int value) {
    if (whenSo(who, "=" + file, value, now) < 0) {
      throw wrong(
          "mount %s read %d from the pages of %d; it was %s"
              .formatted(who, value, file, past.get("=" + file)));
    }
  }

  private long whenSo(SessionId who, String key, @Nullable Integer what, long from) {
    List<Truth> line = new ArrayList<>(List.of(new Truth(-1, null, null)));
    line.addAll(past.getOrDefault(key, List.of()));
    for (int i = 0; i < line.size(); i++) {
      long until = i + 1 < line.size() ? seenUntil(who, line.get(i + 1)) : Long.MAX_VALUE;
      Integer then = line.get(i).what();
      boolean same = then == null ? what == null : then.equals(what);
      if (same && until >= from) {
        return Math.max(line.get(i).since(), from);
      }
    }
    return -1;
  }

  private long seenUntil(SessionId who, Truth next) {
    Wish cause = next.cause();
    return cause != null && cause.by().equals(who)
        ? returned.getOrDefault(cause, Long.MAX_VALUE)
        : next.since();
  }
}
