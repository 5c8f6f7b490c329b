/** Internal: path resolution for the clients that have no kernel to do it. */
@NullMarked
package io.distfs.client.path;

import org.jspecify.annotations.NullMarked;
