package io.distfs.mount.state;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A process, told apart from later ones with its ID. Immutable.
 *
 * @param word its start in clock ticks, above 22 bits of ID: one word for compare-and-swap
 */
public record ProcessIdentity(long word) {
  /** No process. */
  public static final ProcessIdentity NONE = new ProcessIdentity(0);

  private static final int PID_BITS = 22;

  /** In proc_pid_stat(5), counted from the state, which follows the name. */
  private static final int START_FIELD = 19;

  /** This process. */
  public static ProcessIdentity own() {
    return of(ProcessHandle.current().pid());
  }

  /** {@link #NONE} if it is gone or a zombie. A paused process is alive. */
  public static ProcessIdentity of(long pid) {
    Path file = Path.of("/proc/" + pid + "/stat");
    try {
      String stat = Files.readString(file, StandardCharsets.ISO_8859_1);
      String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
      return fields[0].equals("Z") || fields[0].equals("X")
          ? NONE
          : new ProcessIdentity((Long.parseLong(fields[START_FIELD]) << PID_BITS) | pid);
    } catch (IOException e) {
      if (Files.exists(file)) {
        throw new UncheckedIOException(e);
      }
      return NONE;
    }
  }

  /** The PID namespace of this process: an identity means nothing outside its own. */
  public static String namespace() {
    try {
      return Files.readSymbolicLink(Path.of("/proc/self/ns/pid")).toString();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public long pid() {
    return word & ((1 << PID_BITS) - 1);
  }

  public boolean isAlive() {
    return word != 0 && equals(of(pid()));
  }
}
