/**
 * The replicated metadata of a server, and the ways to it: batching before the log, and the read
 * barrier before a snapshot.
 */
@NullMarked
package io.distfs.server.metadata;

import org.jspecify.annotations.NullMarked;
