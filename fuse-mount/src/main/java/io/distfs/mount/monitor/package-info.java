/** A mount's metrics, slow calls, reports to the leader and control socket. */
@NullMarked
package io.distfs.mount.monitor;

import org.jspecify.annotations.NullMarked;
