package io.distfs.shared.proc;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The directory of a process or thread in /proc; see proc_pid(5). No read here waits for that
 * process: those that may are in {@link BlockingFiles}. A read throws IOException if the process
 * has ended or is hidden. Immutable.
 */
public record ProcessFiles(Path directory) {
  private static final Path PROC = Path.of("/proc");

  public static final ProcessFiles SELF = new ProcessFiles(PROC.resolve("self"));

  /** Of a process; the ID of any of its threads leads there too. */
  public static ProcessFiles of(long pid) {
    return new ProcessFiles(PROC.resolve(Long.toString(pid)));
  }

  /** Of one thread, whose processor time is then not that of its whole process. */
  public static ProcessFiles ofThread(int thread) {
    return new ProcessFiles(PROC.resolve(thread + "/task/" + thread));
  }

  /** Every visible process. */
  public static List<ProcessFiles> all() throws IOException {
    return list(PROC);
  }

  public List<ProcessFiles> threads() throws IOException {
    return list(directory.resolve("task"));
  }

  private static List<ProcessFiles> list(Path parent) throws IOException {
    List<ProcessFiles> all = new ArrayList<>();
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(parent, "[0-9]*")) {
      entries.forEach(entry -> all.add(new ProcessFiles(entry)));
    } catch (DirectoryIteratorException e) {
      throw e.getCause();
    }
    return all;
  }

  /** A file of this process that only one class uses, such as {@code oom_score_adj}. */
  public static Path own(String name) {
    return SELF.directory.resolve(name);
  }

  /** The identity of this process's namespace of a kind, such as {@code pid:[4026531836]}. */
  public static String ownNamespace(String kind) throws IOException {
    return SELF.blocking().link("ns/" + kind);
  }

  /** Not for {@link #SELF}. */
  public int id() {
    return Integer.parseInt(directory.getFileName().toString());
  }

  public boolean exists() {
    return Files.exists(directory);
  }

  /** A path that leads to an open file, whatever became of its name. */
  public Path descriptor(int number) {
    return directory.resolve("fd/" + number);
  }

  public ProcessStatus status() throws IOException {
    return new ProcessStatus(text("status"));
  }

  /** The short name that top(1) shows. Unlike {@code cmdline}, it does not wait for the process. */
  public String name() throws IOException {
    byte[] name = Files.readAllBytes(directory.resolve("comm"));
    return new String(name, StandardCharsets.UTF_8).stripTrailing();
  }

  /** The processor time of a thread, by sched-stats.rst; 0 if the kernel is built without it. */
  public long scheduledNanos() throws IOException {
    return Files.exists(directory.resolve("schedstat"))
        ? Long.parseLong(text("schedstat").split(" ", -1)[0])
        : 0;
  }

  /** The users that exist in its user namespace. */
  public IdMap users() throws IOException {
    return new IdMap(text("uid_map"));
  }

  /** The groups that exist in its user namespace. */
  public IdMap groups() throws IOException {
    return new IdMap(text("gid_map"));
  }

  /** The lines of proc_pid_mountinfo(5). A path in them may contain a carriage return. */
  public List<String> mountInfo() throws IOException {
    String table = text("mountinfo");
    return table.isEmpty() ? List.of() : List.of(table.split("\n"));
  }

  /** A FUSE daemon must bound these reads of its callers, since they may be waiting for it. */
  public BlockingFiles blocking() {
    return new BlockingFiles(this);
  }

  /** A character for each byte. */
  String text(String name) throws IOException {
    return Files.readString(directory.resolve(name), StandardCharsets.ISO_8859_1);
  }

  /**
   * The IDs of a user namespace.
   *
   * @param ranges lines of first ID within, first ID outside, count (user_namespaces(7))
   */
  public record IdMap(String ranges) {
    /** Whether an ID of the reader's namespace is mapped. */
    public boolean contains(int id) {
      long outside = Integer.toUnsignedLong(id);
      return ranges
          .lines()
          .map(line -> line.strip().split("\\s+"))
          .anyMatch(
              range -> {
                long first = Long.parseLong(range[1]);
                return outside >= first && outside - first < Long.parseLong(range[2]);
              });
    }
  }
}
