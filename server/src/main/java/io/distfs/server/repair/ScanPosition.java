package io.distfs.server.repair;

import io.distfs.shared.fs.ByteString;
import io.distfs.shared.id.BlockId;
import java.nio.ByteBuffer;

/**
 * The stored position of the leader's scan: a version (1), and the last block ID (8, big-endian).
 */
final class ScanPosition {
  private static final byte VERSION = 1;
  private static final int BYTES = 1 + Long.BYTES;

  private ScanPosition() {}

  static ByteString encode(BlockId after) {
    return ByteString.copyOf(ByteBuffer.allocate(BYTES).put(VERSION).putLong(after.value()).flip());
  }

  /** The beginning of the table for no position, or one of another version. */
  static BlockId decode(ByteString stored) {
    ByteBuffer bytes = ByteBuffer.wrap(stored.toByteArray());
    return bytes.remaining() == BYTES && bytes.get() == VERSION
        ? new BlockId(bytes.getLong())
        : TableWalk.BEGINNING;
  }
}
