package io.distfs.shared.setting;

import java.time.Duration;
import java.util.Map;

/**
 * The usage of a directory tree, user or group, with its limits.
 *
 * @param bytes allocated, before compression and deduplication
 * @param files inodes of any type; a directory does not count itself
 * @param bytesLimit {@link Setting#OFF} if there is none, as {@code filesLimit}
 */
public record Quota(SettingsOwner owner, long bytes, long files, long bytesLimit, long filesLimit) {
  /** Mounts learn that there are quotas with their next keep-alive, each second. */
  public static final Duration HINT_TIME = Duration.ofMillis(1_200);

  /** Negative if the limit is exceeded. */
  public long bytesLeft() {
    return bytesLimit == Setting.OFF ? Long.MAX_VALUE : bytesLimit - bytes;
  }

  /** Negative if the limit is exceeded. */
  public long filesLeft() {
    return filesLimit == Setting.OFF ? Long.MAX_VALUE : filesLimit - files;
  }

  /** Whether these settings, or changes of settings, set a limit. */
  public static boolean isSetBy(Map<Setting, Long> settings) {
    return settings.entrySet().stream()
        .anyMatch(entry -> entry.getKey().isLimit() && entry.getValue() > Setting.OFF);
  }
}
