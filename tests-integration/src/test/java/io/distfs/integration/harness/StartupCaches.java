package io.distfs.integration.harness;

import io.distfs.cli.command.DistfsMain;
import java.time.Duration;

/** Runs {@code scripts/startup-caches} before the first test that starts a server. Thread-safe. */
final class StartupCaches {
  private static final Duration LIMIT = Duration.ofMinutes(10);

  private static boolean isPrepared;

  private StartupCaches() {}

  /** Returns when the caches exist, or at once for an ordinary user. */
  static synchronized void prepare() {
    if (!isPrepared) {
      Shell.bash(LIMIT, "'%s'".formatted(Checkout.file("scripts/startup-caches")));
      isPrepared = true;
    }
  }

  /** For that script: runs each line of standard input as the arguments of {@code distfs}. */
  static void main() {
    for (String line = IO.readln(); line != null; line = IO.readln()) {
      String[] words = line.split(" ", -1);
      // Status 1 reports a degraded cluster, which a busy machine can cause for a moment.
      if (DistfsMain.commandLine(words).execute(words) > 1) {
        throw new AssertionError("distfs " + line + " failed");
      }
    }
  }
}
