package io.distfs.server.coding;

import java.nio.ByteBuffer;
import java.util.BitSet;

/**
 * A range of a stored shard, verified against its row.
 *
 * @param damaged the checksum units, counted from the start of the range, that must not be used
 */
public record ShardRange(ByteBuffer bytes, BitSet damaged) {}
