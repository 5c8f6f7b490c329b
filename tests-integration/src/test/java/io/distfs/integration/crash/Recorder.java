package io.distfs.integration.crash;

import static io.distfs.integration.syscall.Flags.O_APPEND;
import static io.distfs.integration.syscall.Flags.O_CREAT;
import static io.distfs.integration.syscall.Flags.O_EXCL;
import static io.distfs.integration.syscall.Flags.O_RDONLY;
import static io.distfs.integration.syscall.Flags.O_TRUNC;
import static io.distfs.integration.syscall.Flags.O_WRONLY;
import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.integration.syscall.Attributes;
import io.distfs.integration.syscall.Data;
import io.distfs.integration.syscall.Descriptors;
import io.distfs.integration.syscall.Names;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * Changes a folder by seeded system calls, and writes each down. Confined to its thread; judged
 * when that has ended.
 */
final class Recorder {
  private static final long LOST_NANOS_MAX = 2_000_000_000L;
  private static final long PAUSE_NANOS_MAX = 4_000_000;
  private static final int FOLDERS = 3;
  private static final int NAMES = 12;
  private static final int FILE = 0100000;

  /** One request of the kernel, so it is there whole or not at all. */
  private static final int PIECE_BYTES = 4096;

  /** Large files go to blocks, which are still in flight when close(2) returns. */
  private static final int LARGE_ONE_IN = 20;

  private static final int LARGE_PIECES_MIN = 17;
  private static final int LARGE_PIECES_MAX = 200;

  private static final int OLD_FILES = 300;
  private static final int OLD_LARGE_ONE_IN = 50;
  private static final int OLD_ONE_IN = 4;

  private final Path folder;
  private boolean hasOldFiles;
  private int oldChanges;
  private final RandomGenerator random;
  private final Tree now = new Tree();

  /** What each call does to a tree; the last one may not have returned. */
  private final List<Consumer<Tree>> calls = new ArrayList<>();

  private final List<Long> returnedNanos = new ArrayList<>();

  /** For each fsync(2), by the time at which it returned: how many calls came before it. */
  private final TreeMap<Long, Integer> syncs = new TreeMap<>();

  Recorder(Path folder, long seed) {
    this.folder = folder;
    this.random = new SplittableRandom(seed);
  }

  /** Creates the files that {@link #includeOldFiles} expects. Use another mount, and unmount it. */
  static void createOldFiles(Path folder) throws IOException {
    for (int i = 0; i < OLD_FILES; i++) {
      Attributes.chmod(
          Files.writeString(folder.resolve("old" + i), oldContent(i)).toString(), 0600);
    }
  }

  private static String oldContent(int index) {
    return ("old" + index).repeat(index % OLD_LARGE_ONE_IN == 0 ? 20_000 : 10);
  }

  /**
   * From now on some steps change old files one after another, so the mount claims their leases.
   */
  void includeOldFiles() {
    hasOldFiles = true;
    call(
        () -> {},
        tree -> {
          for (int i = 0; i < OLD_FILES; i++) {
            tree.nodes.put("old" + i, new Tree.Node(FILE | 0600, oldContent(i)));
          }
        });
  }

  /** Makes one change, by a few calls; throws where one of them fails. */
  void step() {
    LockSupport.parkNanos(random.nextLong(PAUSE_NANOS_MAX));
    if (hasOldFiles && random.nextInt(OLD_ONE_IN) == 0) {
      changeInPlace("old" + oldChanges++ % OLD_FILES, random.nextInt(3));
      return;
    }
    String name = name();
    String other = name();
    Tree.Node node = now.nodes.get(name);
    if (node == null) {
      make(name);
    } else if ((node.mode & ~0777) == FILE) {
      change(name, other);
    } else {
      Runnable remove =
          node.content.isEmpty() ? () -> Names.rmdir(path(name)) : () -> Names.unlink(path(name));
      call(remove, tree -> tree.nodes.remove(name));
    }
  }

  /** Makes changes for a while, then calls fsync(2) on the directory. */
  void workAndSync(Duration time) {
    step(); // not timed: a new leader may still be waiting for an earlier mount
    long end = System.nanoTime() + time.toNanos();
    while (System.nanoTime() - end < 0) {
      step();
    }
    int directory = Descriptors.open(folder.toString(), O_RDONLY, 0);
    try {
      Data.fsync(directory);
      syncs.put(System.nanoTime(), calls.size());
    } finally {
      Descriptors.close(directory);
    }
  }

  /** Makes changes on a new thread until told to stop, or until a call fails. */
  CompletableFuture<Void> workUntil(AtomicBoolean over) {
    return CompletableFuture.runAsync(
        () -> {
          while (!over.get()) {
            step();
          }
        },
        Thread.ofPlatform().daemon()::start);
  }

  /** Ends the record at that time, with the call that was in flight then. */
  void cutAt(long nanos) {
    returnedNanos.removeIf(returned -> returned - nanos > 0);
    syncs.tailMap(nanos).clear();
    calls.subList(Math.min(calls.size(), returnedNanos.size() + 1), calls.size()).clear();
  }

  /** Whether the tree lacks the effect of a call that has returned. */
  boolean hasLost(Tree found) {
    return kept(found) < returnedNanos.size();
  }

  /** The greatest number of calls that explains a tree, or -1. */
  private int kept(Tree found) {
    Tree tree = new Tree();
    int kept = tree.explains(found) ? 0 : -1;
    for (int i = 0; i < calls.size(); i++) {
      calls.get(i).accept(tree);
      kept = tree.explains(found) ? i + 1 : kept;
    }
    return kept;
  }

  private String name() {
    String directory = "d" + random.nextInt(FOLDERS);
    if (!now.nodes.containsKey(directory)) {
      mkdir(directory);
    }
    return directory + "/n" + random.nextInt(NAMES);
  }

  private void mkdir(String name) {
    call(
        () -> Names.mkdir(path(name), 0700),
        tree -> tree.nodes.put(name, new Tree.Node(0040700, "")));
  }

  private void make(String name) {
    String target = "to" + calls.size();
    switch (random.nextInt(8)) {
      case 0 -> mkdir(name);
      case 1 ->
          call(
              () -> Names.symlink(target, path(name)),
              tree -> tree.nodes.put(name, new Tree.Node(0120777, target)));
      default ->
          write(
              name, O_CREAT | O_EXCL, tree -> tree.nodes.put(name, new Tree.Node(FILE | 0600, "")));
    }
  }

  private void changeInPlace(String name, int choice) {
    int mode = random.nextInt(0777);
    if (choice == 0) {
      write(name, O_TRUNC, tree -> tree.get(name).content = "");
    } else if (choice == 1) {
      write(name, O_APPEND, _ -> {});
    } else {
      call(() -> Attributes.chmod(path(name), mode), tree -> tree.get(name).mode = FILE | mode);
    }
  }

  private void change(String name, String other) {
    Tree.Node there = now.nodes.get(other);
    int choice = random.nextInt(7);
    if (choice < 3) {
      changeInPlace(name, choice);
    } else if (choice == 3 && there == null) {
      call(
          () -> Names.link(path(name), path(other)), tree -> tree.nodes.put(other, tree.get(name)));
    } else if (choice <= 5
        && there != now.get(name)
        && (there == null || !there.content.isEmpty())) {
      call(
          () -> Names.rename(path(name), path(other)),
          tree -> {
            tree.nodes.put(other, tree.get(name));
            tree.nodes.remove(name);
          });
    } else {
      call(() -> Names.unlink(path(name)), tree -> tree.nodes.remove(name));
    }
  }

  private void write(String name, int flags, Consumer<Tree> opening) {
    AtomicInteger fd = new AtomicInteger();
    call(() -> fd.set(Descriptors.open(path(name), O_WRONLY | flags, 0600)), opening);
    try {
      int pieces =
          random.nextInt(LARGE_ONE_IN) == 0
              ? random.nextInt(LARGE_PIECES_MIN, LARGE_PIECES_MAX)
              : random.nextInt(3);
      for (int i = 0; i < pieces; i++) {
        int number = calls.size();
        String word = "%07d\n".formatted(number);
        int times = PIECE_BYTES / word.length();
        call(
            () -> Data.write(fd.get(), word.repeat(times)),
            tree -> tree.get(name).content += word.repeat(times));
      }
      if (random.nextInt(300) == 0) {
        Data.fsync(fd.get());
        syncs.put(System.nanoTime(), calls.size());
      }
    } finally {
      Descriptors.close(fd.get());
    }
  }

  private void call(Runnable real, Consumer<Tree> effect) {
    calls.add(effect);
    real.run();
    returnedNanos.add(System.nanoTime());
    effect.accept(now);
  }

  private String path(String name) {
    return folder.resolve(name).toString();
  }

  /**
   * Fails unless the tree is as it was after one of the calls: not before the last fsync(2), nor
   * more than two seconds before the last call.
   *
   * @param mayLose false where the mount has lived
   * @return what was lost, for people
   */
  String judge(Tree found, boolean mayLose) {
    assertThat(syncs).as("every round has an fsync").isNotEmpty();
    int synced = syncs.lastEntry().getValue();
    long last = returnedNanos.getLast();
    int old = (int) returnedNanos.stream().filter(nanos -> last - nanos > LOST_NANOS_MAX).count();
    int durable = mayLose ? Math.max(synced, old) : calls.size();
    int kept = kept(found);
    assertThat(kept)
        .as(
            "calls that explain %s, of %d, %d before an fsync: %s",
            folder, calls.size(), synced, found.nodes)
        .isGreaterThanOrEqualTo(durable);
    long lostNanos = kept >= returnedNanos.size() ? 0 : last - returnedNanos.get(kept);
    return "%d of %d calls kept, %d before an fsync, %d ms lost"
        .formatted(kept, calls.size(), synced, lostNanos / 1_000_000);
  }
}
