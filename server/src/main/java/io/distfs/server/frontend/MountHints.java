package io.distfs.server.frontend;

import io.distfs.rules.query.StateFacts;
import io.distfs.rules.query.StoredUsage;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.MetaStore;
import io.distfs.server.metadata.Leadership;
import io.distfs.server.metadata.MetadataState;
import io.distfs.shared.message.LeasedKeepAlive;
import java.util.EnumSet;
import java.util.Set;

/** What the leader's keep-alive replies tell mounts about the filesystem. Thread-safe. */
final class MountHints {
  /** Finding the quotas reads all settings, so the result is kept until the limits change. */
  private volatile Found found = new Found(-1, false, false);

  private volatile long changedIndex;

  private record Found(long index, boolean hasQuotas, boolean hasFileLimits) {}

  MountHints(MetadataState state) {
    state.onApplied(
        (_, _) -> {
          if (state.quotaRecalls().all()) {
            changedIndex = state.appliedIndex();
          }
        });
    state.onLeadership(
        new Leadership() {
          @Override
          public void began(long term) {
            changedIndex = state.appliedIndex(); // a snapshot may have replaced the state
          }

          @Override
          public void ended() {}
        });
  }

  Set<LeasedKeepAlive.Hint> of(MetaStore.Snapshot snapshot) {
    Found known = found;
    if (known.index < changedIndex) {
      StoredUsage usage = new StoredUsage(snapshot);
      boolean hasQuotas = usage.hasQuotas();
      known =
          new Found(
              new StateFacts(snapshot).appliedIndex(),
              hasQuotas,
              hasQuotas && usage.hasFileLimits());
      found = known;
    }
    // Mounts of 0.4.0 fall back to older requests without this hint.
    Set<LeasedKeepAlive.Hint> hints = EnumSet.of(LeasedKeepAlive.Hint.RESILIENCE);
    if (known.hasQuotas) {
      hints.add(LeasedKeepAlive.Hint.QUOTAS);
    }
    if (known.hasFileLimits) {
      hints.add(LeasedKeepAlive.Hint.FILE_LIMITS);
    }
    if (Level.of(snapshot) >= Level.SAFE_DEFAULTS) {
      hints.add(LeasedKeepAlive.Hint.SAFE_DEFAULTS);
    }
    return hints;
  }
}
