package io.distfs.integration.coherence;

import static io.distfs.integration.syscall.Flags.O_RDONLY;

import io.distfs.integration.syscall.Attributes;
import io.distfs.integration.syscall.Data;
import io.distfs.integration.syscall.Descriptors;
import io.distfs.integration.syscall.Listing;
import io.distfs.integration.syscall.Names;
import io.distfs.integration.syscall.Stat;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/** Looks at {@link Things}, by system calls. Confined to its thread; closed at its end. */
final class Looks implements AutoCloseable {
  private final String folder;
  private final Notes notes;
  private final RandomGenerator random;

  /** Files open all the time: the kernel may answer from its pages. */
  private final Map<String, Integer> held = new HashMap<>();

  /**
   * @param folder as this mount shows it, with a slash at its end
   */
  Looks(String folder, Notes notes, RandomGenerator random) {
    this.folder = folder;
    this.notes = notes;
    this.random = random;
    Things.FILES.forEach(file -> held.put(file, Descriptors.open(folder + file, O_RDONLY)));
  }

  void any() {
    String name = Things.any(Things.NAMES, random);
    String other = Things.any(Things.FOLDERS, random);
    String file = Things.any(Things.FILES, random);
    int fd = held.getOrDefault(file, -1);
    switch (random.nextInt(11)) {
      case 0 -> notes.look("stat", name, () -> Things.inode(Attributes.lstat(folder + name).ino()));
      case 1 ->
          notes.look(
              "open",
              name,
              () -> opened(folder + name, opened -> Things.inode(Attributes.fstat(opened).ino())));
      case 2 ->
          notes.look(
              "stat",
              other,
              () -> {
                Stat _ = Attributes.lstat(folder + other);
                return Event.PRESENT;
              });
      case 3 -> list();
      case 4 -> attributes("stat", file, () -> Attributes.lstat(folder + file));
      case 5 -> attributes("fstat", file, () -> Attributes.fstat(fd));
      case 6 ->
          notes.look("open and read", Things.text(file), () -> opened(folder + file, Looks::text));
      case 7 -> notes.look("read", Things.text(file), () -> text(fd));
      case 8 ->
          notes.look(
              "open and read",
              Things.text(Things.LARGE),
              () -> opened(folder + Things.LARGE, Looks::largeText));
      case 9 -> Things.BRANCHES.forEach(this::walk);
      default -> notes.look("readlink", Things.LINK, () -> Names.readlink(folder + Things.LINK));
    }
  }

  private void attributes(String call, String file, Supplier<Stat> body) {
    long begun = System.nanoTime();
    Stat stat = body.get();
    long ended = System.nanoTime();
    notes.saw(call, Things.mode(file), Integer.toOctalString(stat.permissions()), begun, ended);
    notes.saw(call, Things.size(file), Long.toString(stat.size()), begun, ended);
  }

  private void list() {
    long begun = System.nanoTime();
    Map<String, Long> found = entries(folder);
    long ended = System.nanoTime();
    for (String name : Things.NAMES) {
      Long ino = found.get(name);
      notes.saw("list", name, ino == null ? Event.ABSENT : Things.inode(ino), begun, ended);
    }
    for (String name : Things.FOLDERS) {
      String seen = found.containsKey(name) ? Event.PRESENT : Event.ABSENT;
      notes.saw("list", name, seen, begun, ended);
    }
  }

  private void walk(String branch) {
    notes.look(
        "list in a walk",
        branch + Things.MARKER,
        () -> {
          Long ino = entries(folder + branch).get(Things.MARKER);
          return ino == null ? Event.ABSENT : Things.inode(ino);
        });
    for (String leaf : Things.LEAVES) {
      notes.look(
          "read in a walk",
          Things.text(branch + leaf),
          () -> opened(folder + branch + leaf, Looks::text));
    }
  }

  private static Map<String, Long> entries(String directory) {
    return opened(
        directory,
        fd ->
            Listing.rest(fd).stream()
                .collect(
                    Collectors.toMap(
                        Listing.Entry::name, Listing.Entry::ino, (_, madeAnew) -> madeAnew)));
  }

  private static String text(int fd) {
    return Data.preadText(fd, Things.TEXT_BYTES, 0);
  }

  private static String largeText(int fd) {
    return Data.preadText(fd, Things.TEXT_BYTES, Things.LARGE_TEXT_OFFSET);
  }

  private static <T> T opened(String path, IntFunction<T> body) {
    int fd = Descriptors.open(path, O_RDONLY);
    try {
      return body.apply(fd);
    } finally {
      Descriptors.close(fd);
    }
  }

  @Override
  public void close() {
    held.values().forEach(fd -> notes.with("at the end", () -> Descriptors.close(fd)));
  }
}
