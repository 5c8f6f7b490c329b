/**
 * Verifies that the tables of the replicated state agree with each other. {@link
 * io.distfs.rules.check.Verifier} is the entry point.
 */
@NullMarked
package io.distfs.rules.check;

import org.jspecify.annotations.NullMarked;
