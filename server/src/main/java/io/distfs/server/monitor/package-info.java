/** Watches a server and its cluster, for health checks and metrics. */
@NullMarked
package io.distfs.server.monitor;

import org.jspecify.annotations.NullMarked;
