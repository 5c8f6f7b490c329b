/** The Node service: bind mounts from a node's one DistFS mount. */
@NullMarked
package io.distfs.csi.node;

import org.jspecify.annotations.NullMarked;
