/** The shared memory in which a daemon keeps what its successor needs. */
@NullMarked
package io.distfs.mount.state;

import org.jspecify.annotations.NullMarked;
