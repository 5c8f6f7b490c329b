/**
 * Keeps the kernel's cached pages, sizes and attributes coherent with the cluster. Adapters enter
 * through {@link io.distfs.mount.pagecache.KernelFiles}. See docs/internals/page-cache.md.
 */
@NullMarked
package io.distfs.mount.pagecache;

import org.jspecify.annotations.NullMarked;
