/** Internal: timed workloads on any directory, for {@code distfs bench} and the benchmarks. */
@NullMarked
package io.distfs.shared.workload;

import org.jspecify.annotations.NullMarked;
