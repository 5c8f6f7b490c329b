package io.distfs.integration.nemesis;

import io.distfs.integration.history.Operation;
import io.distfs.shared.error.FsException;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/**
 * One client of the cluster and its random calls. It believes nothing for longer than a call, so
 * that what it is answered must fit into one order with all others' answers. Confined to a thread.
 */
final class Actor {
  /** Names that lead to one whole file after another. */
  private static final List<String> NAMES = List.of("name0", "name1", "name2", "name3");

  /** Files of one size that are overwritten in place: within the metadata, and in blocks. */
  private static final List<String> PLACES = List.of("small0", "small1", "large0", "large1");

  /** Files that only grow. */
  private static final List<String> LOGS = List.of("log0", "log1");

  /**
   * Large files that are made one a second and then only read: what is overwritten all the time is
   * gone before a copy that it lacks is missed.
   */
  private static final List<String> KEPT = IntStream.range(0, 8).mapToObj(i -> "kept" + i).toList();

  /** Of the client that makes those. */
  private static final int KEEPER = 2;

  /** Of the client that only reads. */
  private static final int READER = 1;

  /** Kinds of calls, the reads first. */
  private static final int CALLS = 11;

  private static final int READS = 5;

  private static final int SMALL_BYTES = 500;
  private static final int LARGE_BYTES = 150_000;
  private static final int REST_NANOS_MAX = 60_000_000;

  private final int number;
  private final Place place;
  private final Transcript record;
  private final LazySession session;
  private final SplittableRandom random;
  private final long beganNanos = System.nanoTime();
  private int made;
  private int kept;

  Actor(int number, Place place, Transcript record, SplittableRandom random) {
    this.number = number;
    this.place = place;
    this.record = record;
    this.session = new LazySession(place, "client " + number);
    this.random = random;
  }

  private static int bytes(String name) {
    return name.startsWith("large") ? LARGE_BYTES : SMALL_BYTES;
  }

  /** Makes the files that others overwrite and append to. */
  void makeFiles() {
    for (String name : PLACES) {
      String content = content();
      record.call(number, new Operation.Put(name, content), () -> made(name, content, bytes(name)));
    }
    for (String name : LOGS) {
      String content = content();
      record.call(number, new Operation.Put(name, content), () -> made(name, content, 0));
    }
  }

  private String made(String name, String content, int bytes) {
    client().make(name, content, bytes);
    return Operation.DONE;
  }

  /** Reads everything once. */
  void readAll() {
    for (List<String> names : List.of(NAMES, PLACES, LOGS, KEPT)) {
      names.forEach(this::read);
    }
  }

  /** Calls until another thread says that it is over. */
  void callUntil(AtomicBoolean over) {
    while (!over.get()) {
      try {
        keepIfDue();
        call();
      } catch (FsException e) {
        end(); // what it still has to write may come later; it will not know of it
      }
      LockSupport.parkNanos(random.nextInt(REST_NANOS_MAX));
    }
  }

  private void keepIfDue() {
    long seconds = Duration.ofNanos(System.nanoTime() - beganNanos).toSeconds();
    if (number == KEEPER && kept < Math.min(seconds, KEPT.size())) {
      put(KEPT.get(kept++), true, LARGE_BYTES);
    }
  }

  /** One that only reads hears late that another server leads. */
  private void call() {
    switch (random.nextInt(number == READER ? READS : CALLS)) {
      case 0, 1 -> read(any(NAMES));
      case 2 -> read(any(PLACES));
      case 3 -> read(any(LOGS));
      case 4 -> read(any(KEPT));
      case 5 -> put(any(NAMES), false, anyBytes());
      case 6 -> put(any(NAMES), true, anyBytes());
      case 7 -> {
        String name = any(NAMES);
        record.call(number, new Operation.Remove(name), () -> client().remove(name));
      }
      case 8 -> move();
      case 9 -> {
        String name = any(PLACES);
        String content = content();
        record.call(
            number,
            new Operation.Put(name, content),
            () -> client().overwrite(name, content, bytes(name)));
      }
      default -> {
        String name = any(LOGS);
        String more = "," + content();
        record.call(number, new Operation.Append(name, more), () -> client().append(name, more));
      }
    }
  }

  private String any(List<String> names) {
    return names.get(random.nextInt(names.size()));
  }

  private int anyBytes() {
    return random.nextInt(8) == 0 ? LARGE_BYTES : 0;
  }

  private String content() {
    return number + "-" + made++;
  }

  private void read(String name) {
    record.call(number, new Operation.Read(name), () -> client().read(name));
  }

  /** Only the rename is seen by others. */
  private void put(String name, boolean unlessTaken, int bytes) {
    String content = content();
    String draft = "draft" + content;
    try {
      client().make(draft, content, bytes);
    } catch (FsException e) {
      record.failed(number, draft, e);
      throw e;
    }
    if (unlessTaken) {
      record.call(
          number,
          new Operation.PutNew(name, content),
          () -> client().renameUnlessTaken(draft, name));
    } else {
      record.call(number, new Operation.Put(name, content), () -> client().rename(draft, name));
    }
  }

  private void move() {
    String from = any(NAMES);
    String to = any(NAMES);
    if (!from.equals(to)) {
      record.call(number, new Operation.Move(from, to), () -> client().rename(from, to));
    }
  }

  private Client client() {
    return new Client(session.get(), place.folder());
  }

  /** Ends the session; the next call begins another. */
  void end() {
    session.end();
  }
}
