package io.distfs.server.tier;

import io.distfs.server.compaction.Packer;
import io.distfs.server.leader.LeaderContext;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.runtime.Scheduler;
import java.time.Instant;

/** What the leader's tasks for storage classes work with. Thread-safe. */
public record TierContext(LeaderContext cluster, Packer packer, Mover mover, Scheduler clock) {
  Timestamp now() {
    Instant now = clock.now();
    return new Timestamp(now.getEpochSecond(), now.getNano());
  }
}
