/** Time, threads, locks and randomness, from the system or from a simulation. Internal. */
@NullMarked
package io.distfs.shared.runtime;

import org.jspecify.annotations.NullMarked;
