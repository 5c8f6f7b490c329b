/** Many clients with their own TLS connections, against three server processes. */
@NullMarked
package io.distfs.benchmark.fleet;

import org.jspecify.annotations.NullMarked;
