/** Thread counts and memory budgets, derived from the machine. */
@NullMarked
package io.distfs.shared.sizing;

import org.jspecify.annotations.NullMarked;
