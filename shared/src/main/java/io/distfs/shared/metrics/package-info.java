/** Instruments and their Prometheus exposition. Internal: not part of the supported client API. */
@NullMarked
package io.distfs.shared.metrics;

import org.jspecify.annotations.NullMarked;
