package io.distfs.shared.inspect;

import io.distfs.shared.id.SessionId;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * What a mount tells the leader about itself every {@link #PERIOD}. Immutable.
 *
 * @param traffic since the mount's process started, as is {@code lostChanges}
 * @param mode null from mounts of 0.4.0, and before feature level 17
 */
public record MountReport(
    SessionId session,
    String version,
    Traffic traffic,
    long openFiles,
    long dirtyBytes,
    long lostChanges,
    @Nullable WriteMode mode) {
  public static final Duration PERIOD = Duration.ofSeconds(2);

  public MountReport with(@Nullable WriteMode known) {
    return new MountReport(session, version, traffic, openFiles, dirtyBytes, lostChanges, known);
  }
}
