/** Whole clusters in one process. */
@NullMarked
package io.distfs.benchmark.cluster;

import org.jspecify.annotations.NullMarked;
