/** Real clients and servers on one thread, in simulated time, under seeded faults. */
@NullMarked
package io.distfs.integration.simulation;

import org.jspecify.annotations.NullMarked;
