package io.distfs.server.tier;

import io.distfs.server.compaction.Packer;
import io.distfs.server.leader.LeaderContext;

/** What the leader's tasks for storage classes work with. Thread-safe. */
public record TierContext(LeaderContext cluster, Packer packer, Mover mover) {}
