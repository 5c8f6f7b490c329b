/** Compression of blocks: the only package that uses aircompressor. */
@NullMarked
package io.distfs.shared.compress;

import org.jspecify.annotations.NullMarked;
