/**
 * Replaces a server's damaged or outdated metadata with a peer's. The server keeps its ID and
 * blocks.
 */
@NullMarked
package io.distfs.server.rebuild;

import org.jspecify.annotations.NullMarked;
