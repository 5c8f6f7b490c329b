package io.distfs.shared.inspect;

import io.distfs.shared.id.SessionId;
import java.time.Duration;

/**
 * What a mount tells the leader about itself every {@link #PERIOD}. Immutable.
 *
 * @param traffic since the mount's process started, as is {@code lostChanges}
 */
public record MountReport(
    SessionId session,
    String version,
    Traffic traffic,
    long openFiles,
    long dirtyBytes,
    long lostChanges) {
  public static final Duration PERIOD = Duration.ofSeconds(2);
}
