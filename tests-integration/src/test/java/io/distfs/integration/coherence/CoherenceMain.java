package io.distfs.integration.coherence;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/**
 * Tells how late mounts of one filesystem see each other's changes: {@code CoherenceMain SECONDS
 * SEED FOLDER...}, with one of its folders as each mount shows it. Ends with 1 if anything that was
 * seen had been replaced before the look began.
 */
final class CoherenceMain {
  private CoherenceMain() {}

  public static void main(String[] arguments)
      throws InterruptedException, ExecutionException, TimeoutException {
    Duration time = Duration.ofSeconds(Long.parseLong(arguments[0]));
    long seed = Long.parseLong(arguments[1]);
    List<Path> mounts = Stream.of(arguments).skip(2).map(Path::of).toList();
    Verdict verdict = Verdict.of(Crowd.run(mounts, seed, time));
    System.out.println(verdict);
    System.exit(verdict.old().isEmpty() && verdict.failures().isEmpty() ? 0 : 1);
  }
}
