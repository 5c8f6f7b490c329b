/** Takes and prunes the snapshots of directories that set {@code snapshots}. */
@NullMarked
package io.distfs.server.schedule;

import org.jspecify.annotations.NullMarked;
