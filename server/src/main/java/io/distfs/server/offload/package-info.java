/** Blocks in object stores: encryption, reading, deletion, scrub, and the commands for stores. */
@NullMarked
package io.distfs.server.offload;

import org.jspecify.annotations.NullMarked;
