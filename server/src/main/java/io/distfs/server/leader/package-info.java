/**
 * What the leader's work on blocks has in common, for compaction, storage classes, deduplication
 * and object stores: commits and waits that end with the leadership, block IDs, jobs and surveys.
 */
@NullMarked
package io.distfs.server.leader;

import org.jspecify.annotations.NullMarked;
