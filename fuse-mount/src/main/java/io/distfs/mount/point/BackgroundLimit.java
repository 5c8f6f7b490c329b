package io.distfs.mount.point;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The kernel's {@code max_background}: how many requests for readahead, write-back and O_DIRECT it
 * keeps in flight. Stalled ones would hold up those of all other files, so the limit is raised
 * while there are many. It is otherwise low, or one large msync would queue gigabytes ahead of
 * every other call. Confined to one thread.
 */
public final class BackgroundLimit {
  private static final Logger LOG = LoggerFactory.getLogger(BackgroundLimit.class);

  /** What a mount negotiates. */
  public static final int USUAL = 64;

  private static final int RAISED = 4096;
  private static final int STALLED_MIN = USUAL / 2;

  /** Stays open, since a later mount may get the connection's number. */
  private final OutputStream file;

  private boolean isRaised;

  BackgroundLimit(OutputStream file) {
    this.file = file;
  }

  /** Null if this process cannot change the limit of the mount {@code major:minor}. */
  public static @Nullable BackgroundLimit of(String device) {
    try {
      Path path =
          FuseConnections.abort(KillWatch.connection(device)).resolveSibling("max_background");
      boolean isLeftRaised = Files.readAllLines(path).contains(Integer.toString(RAISED));
      BackgroundLimit limit =
          new BackgroundLimit(Files.newOutputStream(path, StandardOpenOption.WRITE));
      if (isLeftRaised) { // by a predecessor
        limit.write(USUAL);
      }
      return limit;
    } catch (IOException e) {
      LOG.info("{} waiting reads may hold up those of other files: {}", USUAL, e.toString());
      return null;
    }
  }

  /** Called periodically with the number of stalled reads and writes. */
  public void adjust(int stalled) {
    try {
      if (!isRaised && stalled >= STALLED_MIN) {
        isRaised = true;
        // Each write wakes only one of the callers that wait for the limit.
        for (int limit = USUAL + 1; limit <= RAISED; limit++) {
          write(limit);
        }
      } else if (isRaised && stalled == 0) {
        isRaised = false;
        write(USUAL);
      }
    } catch (IOException e) {
      LOG.info(
          "max_background is not changed further; for other users than root, max_user_bgreq limits it: {}",
          e.toString());
    }
  }

  private void write(int limit) throws IOException {
    file.write((limit + "\n").getBytes(StandardCharsets.US_ASCII));
  }
}
