package io.distfs.shared.wire;

import io.distfs.shared.error.Errno;

/** Bytes of an errno: its Linux number in two; one unknown here reads as EIO. Stateless. */
final class ErrnoCodec {
  static final Codec<Errno> ERRNO = io -> Errno.of(io.u16(Errno::number));

  private ErrnoCodec() {}
}
