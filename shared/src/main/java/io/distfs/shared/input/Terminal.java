package io.distfs.shared.input;

import io.distfs.shared.proc.ProcessFiles;
import java.io.IOException;
import java.nio.file.Files;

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
      String device = Files.readSymbolicLink(ProcessFiles.SELF.descriptor(stream)).toString();
      return device.startsWith("/dev/pts/") || device.startsWith("/dev/tty");
    } catch (IOException _) { // closed
      return false;
    }
  }
}
