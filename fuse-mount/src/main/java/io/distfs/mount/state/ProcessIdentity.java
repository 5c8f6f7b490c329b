package io.distfs.mount.state;

import io.distfs.shared.proc.BlockingFiles;
import io.distfs.shared.proc.ProcessFiles;
import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * A process, told apart from later ones with its ID. Immutable.
 *
 * @param word its start in clock ticks, above 22 bits of ID: one word for compare-and-swap
 */
public record ProcessIdentity(long word) {
  /** No process. */
  public static final ProcessIdentity NONE = new ProcessIdentity(0);

  private static final int PID_BITS = 22;

  /** This process. */
  public static ProcessIdentity own() {
    return of(ProcessHandle.current().pid());
  }

  /** {@link #NONE} if it is gone or a zombie. A paused process is alive. */
  public static ProcessIdentity of(long pid) {
    ProcessFiles process = ProcessFiles.of(pid);
    try {
      BlockingFiles.Stat stat = process.blocking().stat();
      return stat.hasEnded() ? NONE : new ProcessIdentity((stat.startTicks() << PID_BITS) | pid);
    } catch (IOException e) {
      if (process.exists()) {
        throw new UncheckedIOException(e);
      }
      return NONE;
    }
  }

  /** The PID namespace of this process: an identity means nothing outside its own. */
  public static String namespace() {
    try {
      return ProcessFiles.ownNamespace("pid");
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
