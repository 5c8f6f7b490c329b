/** Rules that the servers keep, and by which clients know beforehand what they will say. */
@NullMarked
package io.distfs.rules.inode;

import org.jspecify.annotations.NullMarked;
