/**
 * Compares, clones and restores the trees of snapshots. Internal: not part of the supported API.
 */
@NullMarked
package io.distfs.client.tree;

import org.jspecify.annotations.NullMarked;
