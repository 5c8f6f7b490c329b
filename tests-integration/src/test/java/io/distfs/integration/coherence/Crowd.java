package io.distfs.integration.coherence;

import io.distfs.integration.syscall.Names;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Some on each mount of one filesystem, who change the same few things and look at them. With an
 * even seed all do so at once, and leases are short or none; with an odd one the mounts take turns
 * at changing, ahead of the servers, and the others look now and then.
 */
final class Crowd {
  static final int ON_EACH_MOUNT = 4;

  /** Of looks one is a change. */
  private static final int LOOKS = 8;

  /** One of so many waits for a while before it goes on. */
  private static final int PAUSES = 4;

  /** So long that what a mount remembers is believed, and that its time runs out now and then. */
  private static final long PAUSE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(40);

  /** For calls that are under way at the end. */
  private static final long REST_SECONDS = 120;

  private static final long TURN_NANOS = TimeUnit.SECONDS.toNanos(2);

  /**
   * When somebody changes things: in one of so many turns, until the end; who is told of the
   * beginning.
   */
  private record Shift(
      int turn, int turns, long endNanos, Runnable opened, Roster roster, boolean isOnLastMount) {
    boolean isTurn() {
      return Math.floorMod(System.nanoTime() / TURN_NANOS, turns) == turn;
    }
  }

  private Crowd() {}

  /**
   * Has them work for a while in a new folder.
   *
   * @param mounts a folder of the same filesystem as each of its mounts shows it
   */
  static List<Notes> run(List<Path> mounts, long seed, Duration time)
      throws InterruptedException, ExecutionException, TimeoutException {
    return run(mounts, seed, time, new Roster());
  }

  /** As {@link #run(List, long, Duration)}, under the control of a roster. */
  static List<Notes> run(List<Path> mounts, long seed, Duration time, Roster roster)
      throws InterruptedException, ExecutionException, TimeoutException {
    AtomicInteger opening = new AtomicInteger(mounts.size() * ON_EACH_MOUNT);
    Runnable opened =
        () -> {
          if (opening.decrementAndGet() == 0) {
            roster.begun.complete(null);
          }
        };
    String name = "/crowd" + seed;
    SplittableRandom random = new SplittableRandom(seed);
    AtomicLong numbers = new AtomicLong();
    List<Notes> all = new ArrayList<>();
    Names.mkdir(mounts.getFirst() + name, 0700);
    Notes first = new Notes("at first");
    new Changes(mounts.getFirst() + name + "/", first, random.split(), numbers).prepare();
    all.add(first);
    long end = System.nanoTime() + time.toNanos();
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      List<Future<?>> working = new ArrayList<>();
      for (int mount = 0; mount < mounts.size(); mount++) {
        String folder = mounts.get(mount) + name + "/";
        int turns = seed % 2 == 0 ? 1 : mounts.size();
        Shift shift =
            new Shift(mount % turns, turns, end, opened, roster, mount == mounts.size() - 1);
        for (int i = 0; i < ON_EACH_MOUNT; i++) {
          Notes notes = new Notes("on mount " + (mount + 1));
          all.add(notes);
          SplittableRandom own = random.split();
          working.add(threads.submit(() -> work(folder, notes, own, numbers, shift)));
        }
      }
      for (Future<?> each : working) {
        each.get(time.toSeconds() + REST_SECONDS, TimeUnit.SECONDS);
      }
    }
    return all;
  }

  private static void work(
      String folder, Notes notes, SplittableRandom random, AtomicLong numbers, Shift shift) {
    Changes changes = new Changes(folder, notes, random, numbers);
    try (Looks looks = new Looks(folder, notes, random)) {
      shift.opened().run();
      while (System.nanoTime() < shift.endNanos() && !notes.isGone()) {
        if (!shift.isTurn()) {
          LockSupport.parkNanos(random.nextLong(TURN_NANOS / 4));
        } else if (random.nextInt(PAUSES) == 0) {
          LockSupport.parkNanos(random.nextLong(PAUSE_NANOS_MAX));
        }
        boolean isChange = shift.isTurn() && random.nextInt(LOOKS) < shift.turns();
        Runnable calls = isChange ? changes::any : looks::any;
        if (!shift.roster().step(shift.isOnLastMount(), () -> notes.with("another call", calls))) {
          return;
        }
      }
    } finally {
      shift.roster().left(shift.isOnLastMount());
    }
  }
}
