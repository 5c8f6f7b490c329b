package io.distfs.server.store;

import io.distfs.server.damage.MetadataDamage;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.file.DirectoryTree;
import io.distfs.shared.file.DurableFile;
import io.distfs.shared.inspect.Printable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Which of the state's folders is the valid one: {@code meta/current} names it, and the format.
 * Confined to the thread that replaces the state.
 *
 * <pre>
 * meta/current     "distfs-state 1 generation-000002\n"
 * meta/generation-000002/   a RocksDB
 * </pre>
 *
 * A loaded snapshot becomes a new generation beside the old; replacing {@code current} is the
 * commit. What {@code current} does not name is rubbish of an interrupted load and is deleted.
 */
final class StateFolders {
  /** Version of the tables' layout; a reader for each older one stays. */
  static final int FORMAT_VERSION = 1;

  private static final String MAGIC = "distfs-state";
  private static final String FOLDER_PREFIX = "generation-";
  private static final Pattern FOLDER = Pattern.compile(FOLDER_PREFIX + "(\\d{1,9})");

  private final Path root;
  private final Path pointer;

  StateFolders(Path root) {
    this.root = root;
    this.pointer = root.resolve("current");
  }

  /** The valid folder; the first one, not yet made, if nothing was ever written. */
  Path current() throws IOException {
    Files.createDirectories(root);
    if (!Files.exists(pointer)) {
      requireNone();
      Path first = folder(1);
      commit(first);
      return first;
    }
    Path current =
        root.resolve(named(new String(Files.readAllBytes(pointer), StandardCharsets.US_ASCII)));
    deleteAllBut(current);
    return current;
  }

  /** The first folder is made after its pointer: one without has lost it, and may be the last. */
  private void requireNone() throws IOException {
    for (Path path : list(root)) {
      String name = path.getFileName().toString();
      if (name.startsWith(FOLDER_PREFIX)) {
        throw MetadataDamage.corrupt(
                String.format(
                    "%s is missing, which names the directory in use; if %s is the only one"
                        + " there, write the line '%s %d %s' into it",
                    pointer, name, MAGIC, FORMAT_VERSION, name),
                null)
            .asError(Errno.ENOENT);
      }
    }
  }

  /** A folder that does not exist yet, for the next generation. */
  Path next() throws IOException {
    int highest = 0;
    for (Path path : list(root)) {
      Matcher name = FOLDER.matcher(path.getFileName().toString());
      if (name.matches()) {
        highest = Math.max(highest, Integer.parseInt(name.group(1)));
      }
    }
    return folder(highest + 1);
  }

  /** Makes a folder the valid one, durably. */
  void commit(Path folder) throws IOException {
    String line = MAGIC + " " + FORMAT_VERSION + " " + folder.getFileName() + "\n";
    DurableFile.replace(pointer, line.getBytes(StandardCharsets.US_ASCII)); // the commit
  }

  /**
   * Fills a new folder with the files of a checkpoint. Tables and blobs never change, so they are
   * linked where the filesystem allows it; the rest is copied, because RocksDB appends to it.
   */
  static void adopt(Path checkpoint, Path folder) throws IOException {
    Files.createDirectory(folder);
    for (Path file : list(checkpoint)) {
      Path target = folder.resolve(file.getFileName().toString());
      if (isImmutable(file)) {
        linkOrCopy(file, target);
      } else {
        Files.copy(file, target);
        DurableFile.force(target);
      }
    }
    DurableFile.force(folder);
  }

  static List<Path> list(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.sorted().toList();
    }
  }

  private Path folder(int number) {
    return root.resolve(String.format("%s%06d", FOLDER_PREFIX, number));
  }

  private String named(String line) {
    String[] words = line.strip().split(" ", -1);
    if (words.length != 3 || !words[0].equals(MAGIC) || !FOLDER.matcher(words[2]).matches()) {
      throw MetadataDamage.corrupt(
              pointer
                  + " is damaged: '"
                  + Printable.of(line.strip())
                  + "', want '"
                  + MAGIC
                  + " 1 ...'",
              null)
          .asError(Errno.EIO);
    }
    if (!words[1].equals(Integer.toString(FORMAT_VERSION))) {
      throw new FsException(
          Errno.EPROTO,
          root + " holds a state of format " + words[1] + ", this program reads " + FORMAT_VERSION);
    }
    return words[2];
  }

  private void deleteAllBut(Path current) throws IOException {
    for (Path path : list(root)) {
      if (!path.equals(current) && path.getFileName().toString().startsWith(FOLDER_PREFIX)) {
        DirectoryTree.delete(path);
      }
    }
  }

  private static boolean isImmutable(Path file) {
    String name = file.getFileName().toString();
    return name.endsWith(".sst") || name.endsWith(".blob");
  }

  private static void linkOrCopy(Path file, Path target) throws IOException {
    try {
      Files.createLink(target, file);
    } catch (FileSystemException | UnsupportedOperationException e) {
      // The snapshot lies on another filesystem, or on one without hard links.
      Files.copy(file, target, StandardCopyOption.REPLACE_EXISTING);
      DurableFile.force(target);
    }
  }
}
