/** How a mount passes from one daemon to the next, and who holds its descriptors in between. */
@NullMarked
package io.distfs.mount.takeover;

import org.jspecify.annotations.NullMarked;
