/** Finds equal blocks after they are written, and merges them. */
@NullMarked
package io.distfs.server.dedup;

import org.jspecify.annotations.NullMarked;
