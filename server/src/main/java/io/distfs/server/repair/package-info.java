/**
 * Keeps every block on the wanted number of servers. The leader scans the block table, plans one
 * action for each block (restore, add, move or trim), has servers copy or verify it, and commits
 * the result. Healing, draining and rebalancing are priorities of this one mechanism.
 */
@NullMarked
package io.distfs.server.repair;

import org.jspecify.annotations.NullMarked;
