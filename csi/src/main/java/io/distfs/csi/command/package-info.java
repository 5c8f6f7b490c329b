/** The command line of {@code distfs-csi}. */
@NullMarked
package io.distfs.csi.command;

import org.jspecify.annotations.NullMarked;
