package io.distfs.shared.proc;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.stream.Stream;

/**
 * The files of /proc/PID whose read may wait for that process, and cannot be interrupted.
 * Immutable.
 *
 * <p>A process in execve(2) closes its files under {@code exec_update_lock}, and a close can wait
 * for a FUSE daemon. Depending on the kernel, that lock also guards each of these files.
 */
public final class BlockingFiles {
  // Fields of proc_pid_stat(5), counted from the state, which follows the name.
  private static final int USER_TICKS = 11;
  private static final int SYSTEM_TICKS = 12;
  private static final int CHILDREN_USER_TICKS = 13;
  private static final int CHILDREN_SYSTEM_TICKS = 14;
  private static final int START_TICKS = 19;
  private static final long TICK_NANOS = 10_000_000;

  private final ProcessFiles process;

  /**
   * From proc_pid_stat(5).
   *
   * @param hasEnded whether it is a zombie or dead
   * @param cpuNanos processor time, in steps of 10 ms
   * @param childrenCpuNanos that of the children that it has waited for
   * @param startTicks clock ticks from boot to its start
   */
  public record Stat(boolean hasEnded, long cpuNanos, long childrenCpuNanos, long startTicks) {}

  BlockingFiles(ProcessFiles process) {
    this.process = process;
  }

  public Stat stat() throws IOException {
    String line = process.text("stat");
    String[] fields = line.substring(line.lastIndexOf(')') + 2).split(" ", -1);
    return new Stat(
        fields[0].equals("Z") || fields[0].equals("X"),
        nanos(fields[USER_TICKS], fields[SYSTEM_TICKS]),
        nanos(fields[CHILDREN_USER_TICKS], fields[CHILDREN_SYSTEM_TICKS]),
        Long.parseLong(fields[START_TICKS]));
  }

  private static long nanos(String userTicks, String systemTicks) {
    return (Long.parseLong(userTicks) + Long.parseLong(systemTicks)) * TICK_NANOS;
  }

  /** The kernel function in which it sleeps, or "0"; see proc_pid_wchan(5). */
  public String waitChannel() throws IOException {
    return process.text("wchan");
  }

  /** The arguments of the system call in which it sleeps, if any; see proc_pid_syscall(5). */
  public List<Long> systemCallArguments() throws IOException {
    // "NUMBER ARGUMENTS... SP PC" in a system call, "-1 SP PC" outside one, or "running"
    String[] fields = process.text("syscall").strip().split(" ", -1);
    return Stream.of(fields)
        .limit(Math.max(0, fields.length - 2))
        .skip(1)
        .map(field -> Long.parseUnsignedLong(field.substring("0x".length()), 16))
        .toList();
  }

  /** Whether it sleeps in syncfs(2), which has another number on x86-64 than on arm64. */
  public boolean isInSyncfs() throws IOException {
    String number = System.getProperty("os.arch").equals("amd64") ? "306" : "267";
    return process.text("syscall").startsWith(number + " ");
  }

  /** Whether the number is a descriptor of an inode with this st_ino; see proc_pid_fdinfo(5). */
  public boolean hasOpen(long descriptor, long inodeNumber) throws IOException {
    String info = "fdinfo/" + descriptor;
    return Files.exists(process.directory().resolve(info))
        && process.text(info).contains("\nino:\t" + Long.toUnsignedString(inodeNumber) + "\n");
  }

  /** The target of a link, such as {@code cwd} or {@code ns/user}. */
  public String link(String name) throws IOException {
    return Files.readSymbolicLink(process.directory().resolve(name)).toString();
  }
}
