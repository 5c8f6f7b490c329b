package io.distfs.integration.coherence;

import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/** Looks for a {@link LeaseBug} in the classes it runs with. Arguments: the bug, a folder. */
final class LeaseBugMain {
  static final String FOUND = "an old value was seen";

  /** Some scenes have half a second, which a busy machine may miss. */
  private static final int TRIES_MAX = 20;

  private LeaseBugMain() {}

  public static void main(String[] arguments) {
    Scene scene = Objects.requireNonNull(LeaseBug.valueOf(arguments[0]).scene);
    for (int i = 1; i <= TRIES_MAX; i++) {
      List<?> old = scene.play(Path.of(arguments[1], "data" + i)).old();
      if (!old.isEmpty()) {
        System.out.println(FOUND + " in try " + i + ": " + old.getFirst());
        break;
      }
    }
    System.exit(0);
  }
}
