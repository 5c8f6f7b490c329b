/** Finds out what calls on a mount are waiting for. */
@NullMarked
package io.distfs.cli.why;

import org.jspecify.annotations.NullMarked;
