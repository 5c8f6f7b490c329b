/**
 * Serves the metadata requests of clients on the leader: mutations, queries, leases and inspection.
 */
@NullMarked
package io.distfs.server.frontend;

import org.jspecify.annotations.NullMarked;
