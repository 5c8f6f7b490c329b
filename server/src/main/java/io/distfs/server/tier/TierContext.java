package io.distfs.server.tier;

import io.distfs.server.compaction.CompactionContext;
import io.distfs.server.compaction.Packer;

/** What the leader's tasks for storage classes work with. Thread-safe. */
public record TierContext(CompactionContext cluster, Packer packer, Mover mover) {}
