package io.distfs.integration.harness;

import io.distfs.cli.command.DistfsMain;
import java.util.List;

/** Runs {@code scripts/startup-caches} before the first test that starts a server. Thread-safe. */
final class StartupCaches {
  private static boolean isPrepared;

  private StartupCaches() {}

  /** Returns when the caches exist. Needs root. */
  static synchronized void prepare() {
    if (!isPrepared) {
      Shell.ok(List.of(Checkout.file("scripts/startup-caches").toString()));
      isPrepared = true;
    }
  }

  /** For that script: runs each line of standard input as the arguments of {@code distfs}. */
  static void main() {
    for (String line = IO.readln(); line != null; line = IO.readln()) {
      String[] words = line.split(" ", -1);
      if (DistfsMain.commandLine(words).execute(words) != 0) {
        throw new AssertionError("distfs " + line + " failed");
      }
    }
  }
}
