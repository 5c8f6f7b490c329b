/** The workload that {@code ./train} records. It shares no code with the timed workloads. */
@NullMarked
package io.distfs.benchmark.training;

import org.jspecify.annotations.NullMarked;
