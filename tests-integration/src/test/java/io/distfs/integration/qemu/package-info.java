/** Mounts on Debian's kernels, which run in QEMU. The server runs on the host. */
@NullMarked
package io.distfs.integration.qemu;

import org.jspecify.annotations.NullMarked;
