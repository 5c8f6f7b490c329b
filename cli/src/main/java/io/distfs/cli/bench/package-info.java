/** The benchmark of {@code distfs bench}. */
@NullMarked
package io.distfs.cli.bench;

import org.jspecify.annotations.NullMarked;
