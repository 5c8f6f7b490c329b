/** Internal: from a request's frame to its typed handler, and back. */
@NullMarked
package io.distfs.shared.route;

import org.jspecify.annotations.NullMarked;
