package io.distfs.server.metadata;

import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.MetaStore;
import io.distfs.shared.runtime.Scheduler;

/**
 * Gives mounts time to send what they have dirty before a server stops: umount(2) does not wait for
 * that, and at a shutdown the server's end follows at once. Stateless.
 */
public final class LastChanges {
  /** More than anything stays dirty. */
  private static final long WAIT_NANOS_MAX = 3_000_000_000L;

  private static final long PAUSE_NANOS = 50_000_000L;

  private LastChanges() {}

  /** Returns when no session may be changing anything, or when each has had its time. */
  public static void await(MetadataState state) {
    long begun = Scheduler.current().nanos();
    while (areExpected(state) && Scheduler.current().nanos() - begun < WAIT_NANOS_MAX) {
      Scheduler.current().parkNanos(PAUSE_NANOS);
    }
  }

  private static boolean areExpected(MetadataState state) {
    try (MetaStore.Snapshot snapshot = state.snapshot()) {
      return !new StateFacts(snapshot).written().isEmpty();
    }
  }
}
