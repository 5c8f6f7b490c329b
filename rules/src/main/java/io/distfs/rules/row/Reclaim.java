package io.distfs.rules.row;

import io.distfs.shared.id.BlockId;

/** A block to delete, its number in the server's queue, and whether compaction freed it. */
public record Reclaim(long sequence, BlockId block, boolean repacked) {}
