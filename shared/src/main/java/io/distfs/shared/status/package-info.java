/** Fetches a cluster's status from a server. Internal: not part of the supported client API. */
@NullMarked
package io.distfs.shared.status;

import org.jspecify.annotations.NullMarked;
