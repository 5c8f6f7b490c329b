package io.distfs.shared.mount;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The kernel's limits on how long a FUSE request may wait for its response. A request that exceeds
 * its limit aborts the whole connection, and lock waits and page faults in an outage have no bound.
 * A connection's limit is fixed when it is mounted. Immutable.
 *
 * @param defaultSeconds {@code fs.fuse.default_request_timeout}, for a daemon that asks for none; 0
 *     if unset
 * @param maxSeconds {@code fs.fuse.max_request_timeout}, which caps every connection; 0 if unset
 */
public record RequestTimeouts(long defaultSeconds, long maxSeconds) {
  /** The most that a daemon can ask for: {@code fuse_init_out.request_timeout} has 16 bits. */
  public static final int NEGOTIABLE_SECONDS_MAX = 0xFFFF;

  /** Neither is set, which is the kernel's default. */
  public static final RequestTimeouts NONE = new RequestTimeouts(0, 0);

  /** What an administrator does about a limit. */
  public static final String REMEDY =
      "run 'sysctl fs.fuse.default_request_timeout=0 fs.fuse.max_request_timeout=0', remove these"
          + " keys from /etc/sysctl.d, and mount again";

  /** The kernel raises a shorter limit to the period of its check. */
  private static final long SECONDS_MIN = 15;

  /** Reads {@code proc/sys} below a root directory. Older kernels have neither file nor limit. */
  public static RequestTimeouts read(Path root) throws IOException {
    Path directory = root.resolve("proc/sys/fs/fuse");
    return new RequestTimeouts(
        seconds(directory.resolve("default_request_timeout")),
        seconds(directory.resolve("max_request_timeout")));
  }

  private static long seconds(Path file) throws IOException {
    if (Files.notExists(file)) {
      return 0;
    }
    // Not readString: it reads one byte first, after which a sysctl file reports its end.
    String text = String.join(" ", Files.readAllLines(file)).strip();
    if (!text.matches("\\d{1,10}")) {
      throw new IOException(file + " holds '" + text + "' instead of a number of seconds");
    }
    return Long.parseLong(text);
  }

  /** Whether a new mount gets a limit. */
  public boolean areSet() {
    return defaultSeconds > 0 || maxSeconds > 0;
  }

  /**
   * Whether to ask for {@link #NEGOTIABLE_SECONDS_MAX}. That only replaces the default: without
   * one, asking would put a limit on a connection that has none.
   */
  public boolean isWorthNegotiating() {
    return defaultSeconds > 0;
  }

  /**
   * The limit of a connection, or 0 for none.
   *
   * @param isNegotiated whether its daemon asked for {@link #NEGOTIABLE_SECONDS_MAX}
   */
  public long limitSeconds(boolean isNegotiated) {
    long asked = isNegotiated ? NEGOTIABLE_SECONDS_MAX : defaultSeconds;
    long limit = asked == 0 || (maxSeconds > 0 && maxSeconds < asked) ? maxSeconds : asked;
    return limit == 0 ? 0 : Math.max(SECONDS_MIN, limit);
  }

  /** The effect and cause of a connection's limit, for a warning. */
  public String describe(boolean isNegotiated) {
    return ("the kernel aborts a mount if one call, such as a wait for a lock, takes over %s s"
            + " (fs.fuse.default_request_timeout=%s, fs.fuse.max_request_timeout=%s)")
        .formatted(limitSeconds(isNegotiated), defaultSeconds, maxSeconds);
  }
}
