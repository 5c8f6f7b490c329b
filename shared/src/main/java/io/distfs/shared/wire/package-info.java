/** Bytes of every message and back; the byte tables stand in docs/internals/wire.md. */
@NullMarked
package io.distfs.shared.wire;

import org.jspecify.annotations.NullMarked;
