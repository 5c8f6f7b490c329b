/** Runs the maintenance commands on the leader, and tells what background work is under way. */
@NullMarked
package io.distfs.server.maintenance;

import org.jspecify.annotations.NullMarked;
