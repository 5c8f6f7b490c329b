package io.distfs.integration.coherence;

import static io.distfs.integration.syscall.Flags.O_CREAT;
import static io.distfs.integration.syscall.Flags.O_EXCL;
import static io.distfs.integration.syscall.Flags.O_WRONLY;

import io.distfs.integration.syscall.Attributes;
import io.distfs.integration.syscall.Data;
import io.distfs.integration.syscall.Descriptors;
import io.distfs.integration.syscall.LinuxError;
import io.distfs.integration.syscall.Names;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;

/**
 * Changes of {@link Things}, by system calls; every value is another one, as far as there are as
 * many. Confined to its thread.
 */
final class Changes {
  private static final int SIZE_MIN = 4096;
  private static final int MODES = 0777;
  private static final long OPEN_NANOS_MAX = 30_000_000;

  private final String folder;
  private final Notes notes;
  private final RandomGenerator random;

  /** Gives each value its number; one for all. */
  private final AtomicLong numbers;

  /**
   * @param folder as this mount shows it, with a slash at its end
   */
  Changes(String folder, Notes notes, RandomGenerator random, AtomicLong numbers) {
    this.folder = folder;
    this.notes = notes;
    this.random = random;
    this.numbers = numbers;
  }

  /** Gives all things their first value. Before anybody else does anything. */
  void prepare() {
    Things.NAMES.forEach(this::replace);
    Things.FOLDERS.forEach(this::makeFolder);
    for (String file : Things.FILES) {
      Descriptors.close(Descriptors.open(folder + file, O_CREAT | O_EXCL | O_WRONLY, 0600));
      chmod(file);
      truncate(file);
      write(file);
    }
    for (String branch : Things.BRANCHES) {
      Names.mkdir(folder + branch, 0700);
      replace(branch + Things.MARKER);
      for (String leaf : Things.LEAVES) {
        long _ = make(folder + branch + leaf);
        write(branch + leaf);
      }
    }
    writeLarge();
    replaceLink();
  }

  void any() {
    String name = Things.any(Things.NAMES, random);
    String other = Things.any(Things.FOLDERS, random);
    String file = Things.any(Things.FILES, random);
    switch (random.nextInt(14)) {
      case 0 -> create(name);
      case 1 -> link(name);
      case 2 -> replace(name);
      case 3 -> remove(name);
      case 4 -> moveAway(name);
      case 5 -> makeFolder(other);
      case 6 -> removeFolder(other);
      case 7 -> write(file);
      case 8 -> {
        chmod(file);
        truncate(file);
      }
      case 9 -> writeLarge();
      case 10 -> Things.BRANCHES.forEach(branch -> replace(branch + Things.MARKER));
      case 11 -> writeLeaves(Things.any(Things.BRANCHES, random));
      case 12 -> {
        chmod(file); // leaves content leases, which the write has to recall
        write(file);
      }
      default -> replaceLink();
    }
  }

  private void writeLeaves(String branch) {
    Things.LEAVES.forEach(leaf -> write(branch + leaf));
  }

  private void create(String name) {
    notes.change(
        "create", name, LinuxError.EEXIST, Event.PRESENT, () -> Things.inode(make(folder + name)));
  }

  private static long make(String path) {
    int fd = Descriptors.open(path, O_CREAT | O_EXCL | O_WRONLY, 0600);
    try {
      return Attributes.fstat(fd).ino();
    } finally {
      Descriptors.close(fd);
    }
  }

  private void replace(String name) {
    String own = own();
    String value = Things.inode(make(own));
    notes.change("rename over", name, value, () -> Names.rename(own, folder + name));
  }

  private void remove(String name) {
    notes.change(
        "unlink",
        name,
        LinuxError.ENOENT,
        Event.ABSENT,
        () -> {
          Names.unlink(folder + name);
          return Event.ABSENT;
        });
  }

  private void moveAway(String name) {
    String own = own();
    notes.change(
        "rename away",
        name,
        LinuxError.ENOENT,
        Event.ABSENT,
        () -> {
          Names.rename(folder + name, own);
          return Event.ABSENT;
        });
  }

  /** Whose folder it is does not show: which of many is there is nobody's affair. */
  private void makeFolder(String name) {
    notes.change(
        "mkdir",
        name,
        LinuxError.EEXIST,
        Event.PRESENT,
        () -> {
          Names.mkdir(folder + name, 0700);
          return "folder";
        });
  }

  private void removeFolder(String name) {
    notes.change(
        "rmdir",
        name,
        LinuxError.ENOENT,
        Event.ABSENT,
        () -> {
          Names.rmdir(folder + name);
          return Event.ABSENT;
        });
  }

  /** It is to be seen everywhere before the file is closed. */
  private void write(String file) {
    String text = nextText();
    int fd = Descriptors.open(folder + file, O_WRONLY);
    try {
      notes.change("write", Things.text(file), text, () -> Data.pwrite(fd, text, 0));
      LockSupport.parkNanos(random.nextLong(OPEN_NANOS_MAX));
    } finally {
      Descriptors.close(fd);
    }
  }

  /** The text is to be seen everywhere although close(2) leaves its block in flight. */
  private void writeLarge() {
    String text = nextText();
    int fd = Descriptors.open(folder + Things.LARGE, O_CREAT | O_WRONLY, 0600);
    try {
      Data.pwrite(fd, " ", 0); // acquires the write lease
      String content = " ".repeat(Things.LARGE_TEXT_OFFSET) + text;
      notes.change("write", Things.text(Things.LARGE), text, () -> Data.pwrite(fd, content, 0));
    } finally {
      Descriptors.close(fd);
    }
  }

  private String nextText() {
    return ("%0" + Things.TEXT_BYTES + "d").formatted(numbers.incrementAndGet());
  }

  private void link(String name) {
    String own = own();
    String value = Things.inode(make(own));
    notes.change(
        "link",
        name,
        LinuxError.EEXIST,
        Event.PRESENT,
        () -> {
          Names.link(own, folder + name);
          return value;
        });
    Names.unlink(own);
  }

  private void chmod(String file) {
    int mode = (int) (numbers.incrementAndGet() & MODES);
    notes.change(
        "chmod",
        Things.mode(file),
        Integer.toOctalString(mode),
        () -> Attributes.chmod(folder + file, mode));
  }

  private void truncate(String file) {
    long size = SIZE_MIN + numbers.incrementAndGet();
    notes.change(
        "truncate",
        Things.size(file),
        Long.toString(size),
        () -> Data.truncate(folder + file, size));
  }

  private void replaceLink() {
    String own = own();
    String target = "to" + numbers.incrementAndGet();
    Names.symlink(target, own);
    notes.change("rename over", Things.LINK, target, () -> Names.rename(own, folder + Things.LINK));
  }

  /** A name that nobody else uses. */
  private String own() {
    return folder + "own" + numbers.incrementAndGet();
  }
}
