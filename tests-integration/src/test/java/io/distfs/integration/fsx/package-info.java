/**
 * A file system exerciser across mounts. They alternate on files that stay open, never call {@code
 * fstat}, and must see what a local file holds after the same calls.
 */
@NullMarked
package io.distfs.integration.fsx;

import org.jspecify.annotations.NullMarked;
