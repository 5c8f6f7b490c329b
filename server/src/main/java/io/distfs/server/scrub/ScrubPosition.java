package io.distfs.server.scrub;

import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import io.distfs.shared.json.JsonFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How far the periodic scrub is, as {@code scrub.json} keeps it across restarts. Immutable.
 *
 * @param beganMillis when the pass began, Unix time
 * @param position in the block store at which it goes on; {@link #END} once it is complete
 */
public record ScrubPosition(int version, long beganMillis, long position, long bytesRead) {
  static final long END = Long.MAX_VALUE;
  private static final int VERSION = 1;
  private static final Logger LOG = LoggerFactory.getLogger(ScrubPosition.class);

  /** On an idle server a pass is spread over this share of the period. */
  private static final double IDLE_SHARE = 0.8;

  /** It stops yielding to clients when it would otherwise take longer than this share. */
  private static final double BUSY_SHARE = 0.95;

  static ScrubPosition start(long nowMillis) {
    return new ScrubPosition(VERSION, nowMillis, 0, 0);
  }

  /** A file that is missing or unusable costs only a pass that starts over. */
  static ScrubPosition load(Path file, long nowMillis) {
    try {
      ScrubPosition stored = Files.exists(file) ? JsonFile.read(file, ScrubPosition.class) : null;
      return stored != null && stored.version == VERSION ? stored : start(nowMillis);
    } catch (FsException e) {
      LOG.warn("the scrub starts over: {}", e.detail());
      return start(nowMillis);
    }
  }

  void save(Path file) {
    try {
      JsonFile.write(file, this);
    } catch (IOException e) {
      LOG.warn(
          "{} cannot be written, so a restart repeats part of the scrub: {}", file, Reasons.of(e));
    }
  }

  ScrubPosition advanced(long next, long bytes) {
    return new ScrubPosition(version, beganMillis, next, bytesRead + bytes);
  }

  /** Whether the next pass is due, or the clock has been set back by much. */
  boolean hasExpired(Duration period, long nowMillis) {
    long elapsed = nowMillis - beganMillis;
    return elapsed < -period.toMillis() / 2 || (position == END && elapsed >= period.toMillis());
  }

  /** The share of the store that should have been read by now; above 1 when the pass is overdue. */
  double shareDue(Duration period, long nowMillis, boolean busy) {
    return (nowMillis - beganMillis) / (period.toMillis() * (busy ? BUSY_SHARE : IDLE_SHARE));
  }

  /** Seconds until the pass ends on an idle server; -1 if it is late. */
  long secondsLeft(Duration period, long nowMillis) {
    return Math.max(
        -1,
        TimeUnit.MILLISECONDS.toSeconds(
            beganMillis + (long) (period.toMillis() * IDLE_SHARE) - nowMillis));
  }
}
