/** The entry point of a server pod, which forms the cluster through a Secret. */
@NullMarked
package io.distfs.csi.server;

import org.jspecify.annotations.NullMarked;
