/**
 * Frees the dead parts of blocks and merges fragmented extents. The leader plans, the holders of a
 * new block build it, and one {@code Repack} command points the extents at it.
 */
@NullMarked
package io.distfs.server.compaction;

import org.jspecify.annotations.NullMarked;
