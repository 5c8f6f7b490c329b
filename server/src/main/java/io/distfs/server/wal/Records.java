package io.distfs.server.wal;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * The bytes of an entry in a file: a head, the content, zeros up to a multiple of 8. Byte table in
 * {@code docs/internals/disk.md}. Stateless; buffers are little-endian.
 *
 * <p>Each record names the last entry that was durable when it was written. So an end that a crash
 * tore can be told from damage: behind damage there are records that rely on what is missing.
 */
final class Records {
  static final int HEAD_BYTES = 32;

  private static final int MARK = 0x5952_544e; // "NTRY"
  private static final int CRC_AT = 4;
  private static final int INDEX_AT = 8;
  private static final int DURABLE_AT = 16;
  private static final int LENGTH_AT = 24;
  private static final int KIND_AT = 28;
  private static final int KIND_MARKED = 1;

  private Records() {}

  /** How much of a file an entry takes. */
  static int bytes(int contentBytes) {
    return HEAD_BYTES + Math.ceilDiv(contentBytes, Long.BYTES) * Long.BYTES;
  }

  /**
   * Writes an entry's head at the position, which moves behind it.
   *
   * @param log the log it belongs to: bytes of another log's file never pass for an entry
   * @param durable index of the last entry that was durable before
   */
  static void putHead(ByteBuffer to, long log, WalEntry entry, long durable) {
    int at = to.position();
    to.putInt(MARK).putInt(0).putLong(entry.index()).putLong(durable);
    to.putInt(entry.content().length).putInt(entry.isMarked() ? KIND_MARKED : 0);
    CRC32C crc = crcOfHead(to, at, log);
    crc.update(entry.content());
    to.putInt(at + CRC_AT, (int) crc.getValue());
  }

  /** Whether a whole, undamaged record of the log lies there. */
  static boolean isAt(ByteBuffer file, int at, long log) {
    if (at > file.limit() - HEAD_BYTES || file.getInt(at) != MARK) {
      return false;
    }
    int length = length(file, at);
    if (length < 0 || length > file.limit() - HEAD_BYTES - at) {
      return false;
    }
    CRC32C crc = crcOfHead(file, at, log);
    crc.update(file.slice(at + HEAD_BYTES, length));
    return file.getInt(at + CRC_AT) == (int) crc.getValue();
  }

  static long index(ByteBuffer file, int at) {
    return file.getLong(at + INDEX_AT);
  }

  static long durable(ByteBuffer file, int at) {
    return file.getLong(at + DURABLE_AT);
  }

  /** Bytes of the content. */
  static int length(ByteBuffer file, int at) {
    return file.getInt(at + LENGTH_AT);
  }

  static boolean isMarked(ByteBuffer file, int at) {
    return (file.getInt(at + KIND_AT) & KIND_MARKED) != 0;
  }

  private static CRC32C crcOfHead(ByteBuffer file, int at, long log) {
    CRC32C crc = new CRC32C();
    for (int shift = 0; shift < Long.SIZE; shift += Byte.SIZE) {
      crc.update((int) (log >>> shift));
    }
    crc.update(file.slice(at + INDEX_AT, HEAD_BYTES - INDEX_AT));
    return crc;
  }
}
