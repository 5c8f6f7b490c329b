/** A server's data directory after long use, and what a server does on it. */
@NullMarked
package io.distfs.benchmark.aged;

import org.jspecify.annotations.NullMarked;
