package io.distfs.shared.compress;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** What writing and reading a frame have in common. Stateless. */
final class FrameBytes {
  private FrameBytes() {}

  /** Copies a range of the concatenated buffers, which stay as they are. */
  static void copy(ByteBuffer[] buffers, int offset, byte[] target, int length) {
    int skip = offset;
    int copied = 0;
    for (ByteBuffer buffer : buffers) {
      int count = Math.min(buffer.remaining() - skip, length - copied);
      if (count > 0) {
        buffer.get(buffer.position() + skip, target, copied, count);
        copied += count;
      }
      skip = Math.max(0, skip - buffer.remaining());
    }
    if (copied != length) {
      throw new IllegalArgumentException("the buffers end before byte " + (offset + length));
    }
  }

  static int checksum(byte[] bytes, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, length);
    return (int) crc.getValue();
  }
}
