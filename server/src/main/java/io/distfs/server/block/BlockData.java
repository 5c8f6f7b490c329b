package io.distfs.server.block;

import io.distfs.server.block.medium.DataRange;
import io.distfs.shared.fs.Checksums;
import java.nio.ByteBuffer;

/**
 * A verified copy of a range of a block, widened to whole 4 KiB units and clipped at the block's
 * end, so that its receiver can check it. Its only owner closes it once, on any thread.
 *
 * @param offset first byte of the range within the block, a multiple of 4096
 * @param checksums CRC32C of each 4 KiB of the range, as stored
 */
public record BlockData(int offset, DataRange range, Checksums checksums) implements AutoCloseable {
  /** Bytes of the range. */
  public int length() {
    return (int) range.memory().byteSize();
  }

  /** The bytes, read-only, with a position and limit of their own; valid until {@link #close}. */
  public ByteBuffer buffer() {
    return range.memory().asByteBuffer();
  }

  @Override
  public void close() {
    range.close();
  }
}
