/** Eviction for caches that are bounded by their number of entries. */
@NullMarked
package io.distfs.shared.cache;

import org.jspecify.annotations.NullMarked;
