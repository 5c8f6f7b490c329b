package io.distfs.server.block.medium;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.file.DurableFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;

/**
 * Which block files there must be: a text file, a name a line, outside their directory, so that it
 * is there when their disk is not. Replaced as a whole. Confined to one thread at a time.
 */
public final class FileRecord {
  private static final String EXPLANATION =
      """
      # The block files of this server. It does not start when one of them is missing. Where one is
      # lost for good, run 'distfs-server forget-missing': the server goes on from the replicas on others.
      """;

  private final Path record;
  private Set<Integer> numbers;

  private FileRecord(Path record, Set<Integer> numbers) {
    this.record = record;
    this.numbers = numbers;
  }

  /** The record as it was left; empty where there is none, as by versions that kept none. */
  public static FileRecord read(Path record) throws IOException {
    TreeSet<Integer> numbers = new TreeSet<>();
    if (Files.exists(record)) {
      for (String line : Files.readAllLines(record)) {
        String name = line.strip();
        if (!name.isEmpty() && !name.startsWith("#")) {
          numbers.add(number(record, name));
        }
      }
    }
    return new FileRecord(record, numbers);
  }

  private static int number(Path record, String name) {
    if (!name.matches("\\d{8}\\.blk")) {
      throw new FsException(
          Errno.EPROTO, "%s: '%s' is not a block file name".formatted(record, name));
    }
    return Integer.parseInt(name, 0, 8, 10);
  }

  /** Whether there need not be any. */
  public boolean isEmpty() {
    return numbers.isEmpty();
  }

  /**
   * Refuses a directory that lacks a file of the record.
   *
   * @throws FsException ENOENT, with what to do
   */
  void requireAll(Path directory, Collection<Integer> present) {
    TreeSet<Integer> missing = new TreeSet<>(numbers);
    missing.removeAll(present);
    if (!missing.isEmpty()) {
      throw new FsException(
          Errno.ENOENT,
          ("%s: %d of %d block files are missing, %s first: is their disk mounted? If"
                  + " they are permanently lost, run 'distfs-server forget-missing %1$s', which takes them off %s")
              .formatted(
                  directory, missing.size(), numbers.size(), name(missing.getFirst()), record));
    }
  }

  /** Adds files, durably. */
  void add(Collection<Integer> files) throws IOException {
    TreeSet<Integer> more = new TreeSet<>(numbers);
    if (more.addAll(files)) {
      replace(more);
    }
  }

  /** Takes all other files off, durably, and returns their names. */
  List<String> retain(Collection<Integer> present) throws IOException {
    Set<Integer> kept = new TreeSet<>(numbers);
    kept.retainAll(new HashSet<>(present));
    List<String> dropped =
        numbers.stream().filter(number -> !kept.contains(number)).map(FileRecord::name).toList();
    if (!dropped.isEmpty()) {
      replace(kept);
    }
    return dropped;
  }

  /** Takes a file off, durably. */
  void remove(int number) throws IOException {
    TreeSet<Integer> fewer = new TreeSet<>(numbers);
    fewer.remove(number);
    replace(fewer);
  }

  private void replace(Set<Integer> next) throws IOException {
    StringBuilder text = new StringBuilder(EXPLANATION);
    next.forEach(number -> text.append(name(number)).append('\n'));
    DurableFile.replace(record, text.toString().getBytes(StandardCharsets.US_ASCII));
    numbers = next;
  }

  private static String name(int number) {
    return String.format(Locale.ROOT, "%08d.blk", number);
  }
}
