/** Decides whether writes, reservations and metadata have space, by the servers' reports. */
@NullMarked
package io.distfs.server.space;

import org.jspecify.annotations.NullMarked;
