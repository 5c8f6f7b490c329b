/** What a client exposes for monitoring. Internal: not part of the supported client API. */
@NullMarked
package io.distfs.client.trace;

import org.jspecify.annotations.NullMarked;
