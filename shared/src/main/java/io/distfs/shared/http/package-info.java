/**
 * The read-only HTTP server for metrics, probes and the dashboard. Internal: not part of the
 * supported client API.
 */
@NullMarked
package io.distfs.shared.http;

import org.jspecify.annotations.NullMarked;
