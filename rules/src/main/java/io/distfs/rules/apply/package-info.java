/**
 * The state machine: applies log entries to the rows, deterministically and without I/O, clock or
 * randomness. {@link io.distfs.rules.apply.Namespace} is the entry point.
 */
@NullMarked
package io.distfs.rules.apply;

import org.jspecify.annotations.NullMarked;
