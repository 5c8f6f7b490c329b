package io.distfs.server.disk;

import io.distfs.shared.error.Reasons;
import io.distfs.shared.file.DurableFile;
import io.distfs.shared.runtime.Scheduler;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.Optional;

/**
 * Finds out whether an idle disk still takes writes. After an error ext4 refuses them while it
 * still calls itself writable. The probe touches a directory and fsyncs it: that reaches the
 * device, needs no free space and leaves no file behind. Confined to the disk's thread.
 */
final class WriteProbe {
  static final long PERIOD_TICKS = Duration.ofSeconds(10).dividedBy(Disks.TICK);

  /** Limits of the process or of space, which say nothing against the disk. */
  private static final String PASSING =
      "(?s).*(Too many open files|No space left|quota exceeded).*";

  /** What is done to the disk. */
  @FunctionalInterface
  interface Write {
    void run() throws IOException;
  }

  private long ticks;
  private boolean hasFailed;

  static void touch(Path directory) throws IOException {
    Files.setLastModifiedTime(directory, FileTime.from(Scheduler.current().now()));
    DurableFile.force(directory);
  }

  /**
   * Writes if that is due, and again at the next tick after a failure. Returns the second fault in
   * a row.
   */
  Optional<String> tick(Write write) {
    if (++ticks % PERIOD_TICKS != 0 && !hasFailed) {
      return Optional.empty();
    }
    try {
      write.run();
      hasFailed = false;
      return Optional.empty();
    } catch (IOException e) {
      boolean isFault = !String.valueOf(e.getMessage()).matches(PASSING);
      boolean again = isFault && hasFailed;
      hasFailed = isFault && !again;
      return again ? Optional.of(Reasons.of(e)) : Optional.empty();
    }
  }
}
