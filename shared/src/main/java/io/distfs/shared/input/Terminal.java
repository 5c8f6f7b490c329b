package io.distfs.shared.input;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Where this program's words go: to somebody who reads them, or into a file. Stateless. */
public final class Terminal {
  private static final int INPUT = 0;
  private static final int OUTPUT = 1;
  private static final int ERRORS = 2;

  private Terminal() {}

  /** Whether standard input is a terminal. */
  public static boolean isInput() {
    return isTerminal(INPUT);
  }

  /** Whether what it prints is shown to somebody. */
  public static boolean isOutput() {
    return isTerminal(OUTPUT);
  }

  /** Whether what it says beside its output is shown to somebody. */
  public static boolean isErrors() {
    return isTerminal(ERRORS);
  }

  private static boolean isTerminal(int stream) {
    try {
      String device = Files.readSymbolicLink(Path.of("/proc/self/fd/" + stream)).toString();
      return device.startsWith("/dev/pts/") || device.startsWith("/dev/tty");
    } catch (IOException _) { // closed
      return false;
    }
  }
}
