package io.distfs.benchmark.training;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** What programs do with a tree of small files. Confined to one thread. */
final class TreeWork {
  private final SplittableRandom random;

  TreeWork(SplittableRandom random) {
    this.random = random;
  }

  /** Sizes are spread over the powers of two up to 128 KiB. */
  private byte[] content() {
    byte[] bytes = new byte[random.nextInt(256 << random.nextInt(10))];
    random.nextBytes(bytes);
    return bytes;
  }

  void create(Path root, int entries) throws IOException {
    List<Path> directories = new ArrayList<>(List.of(Files.createDirectory(root)));
    for (int i = 0; i < entries; i++) {
      Path entry = directories.getLast().resolve("entry-" + i);
      switch (random.nextInt(24)) {
        case 0, 1 -> {
          Path parent = directories.get(random.nextInt(directories.size()));
          directories.add(Files.createDirectory(parent.resolve("directory-" + i)));
        }
        case 2 -> Files.createSymbolicLink(entry, Path.of("entry-" + (i - 1)));
        case 3, 4, 5, 6, 7, 8 -> {
          Files.write(entry, content());
          Files.setLastModifiedTime(entry, FileTime.fromMillis(i));
          Files.setPosixFilePermissions(entry, PosixFilePermissions.fromString("rw-r-----"));
        }
        default -> Files.write(entry, content());
      }
    }
  }

  void read(Path root) throws IOException {
    for (Path file : files(root)) {
      byte[] _ = Files.readAllBytes(file);
    }
  }

  /** Saves files as editors do: in place, or by a rename. */
  void edit(Path root) throws IOException {
    for (Path file : files(root)) {
      Path draft = file.resolveSibling(file.getFileName() + "~");
      switch (random.nextInt(4)) {
        case 0 -> Files.write(file, content());
        case 1 -> Files.move(Files.write(draft, content()), file, StandardCopyOption.ATOMIC_MOVE);
        default -> Files.move(file, draft);
      }
    }
  }

  void remove(Path root) throws IOException {
    for (Path entry : entries(root).reversed()) {
      Files.delete(entry);
    }
  }

  private static List<Path> files(Path root) throws IOException {
    return entries(root).stream()
        .filter(entry -> Files.isRegularFile(entry, LinkOption.NOFOLLOW_LINKS))
        .toList();
  }

  private static List<Path> entries(Path root) throws IOException {
    try (Stream<Path> all = Files.walk(root)) {
      return all.toList();
    }
  }
}
