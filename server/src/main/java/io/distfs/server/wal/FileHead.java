package io.distfs.server.wal;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * What stands at the beginning of a file of the log, from its first entry on. Byte table in {@code
 * docs/internals/disk.md}. Immutable.
 *
 * @param log which log it belongs to, a random number
 * @param first index of its first entry
 * @param begins whether nothing in files before this one counts any more
 */
record FileHead(long log, long first, boolean begins) {
  static final int BYTES = 64;

  /** The version this code writes, and the only one there is. */
  private static final int VERSION = 1;

  /** "DISTFSRL" as the file's first eight bytes. */
  private static final long MAGIC = 0x4c52_5346_5453_4944L;

  private static final int VERSION_AT = 8;
  private static final int CRC_AT = 12;
  private static final int LOG_AT = 16;
  private static final int FIRST_AT = 24;
  private static final int BEGINS_AT = 32;

  /** Writes it at the position, which moves behind it. */
  void put(ByteBuffer to) {
    int at = to.position();
    for (int i = 0; i < BYTES; i += Long.BYTES) {
      to.putLong(0);
    }
    to.putLong(at, MAGIC);
    to.putInt(at + VERSION_AT, VERSION);
    to.putLong(at + LOG_AT, log);
    to.putLong(at + FIRST_AT, first);
    to.putInt(at + BEGINS_AT, begins ? 1 : 0);
    to.putInt(at + CRC_AT, crc(to.slice(at, BYTES)));
  }

  /**
   * The head of a file's bytes; null if none was ever written.
   *
   * @throws FsException EIO if it is damaged, EOPNOTSUPP for another version
   */
  static @Nullable FileHead of(ByteBuffer file, String name) {
    if (file.limit() < BYTES || isZero(file.slice(0, BYTES))) {
      return null;
    }
    int crc = crc(file.slice(0, BYTES));
    if (file.getLong(0) != MAGIC || file.getInt(CRC_AT) != crc) {
      throw new FsException(
          Errno.EIO,
          "%s: the head is damaged: magic want %016x have %016x, crc want %08x have %08x"
              .formatted(name, MAGIC, file.getLong(0), crc, file.getInt(CRC_AT)));
    }
    int version = file.getInt(VERSION_AT);
    if (version != VERSION) {
      throw new FsException(
          Errno.EOPNOTSUPP,
          "%s: log file of version %d, this program reads %d".formatted(name, version, VERSION));
    }
    return new FileHead(file.getLong(LOG_AT), file.getLong(FIRST_AT), file.getInt(BEGINS_AT) != 0);
  }

  /** Whether all bytes are zero, as in a file made in advance. */
  static boolean isZero(ByteBuffer bytes) {
    for (int at = 0; at < bytes.limit(); at++) {
      if (bytes.get(at) != 0) {
        return false;
      }
    }
    return true;
  }

  /** Over the magic and version, and all behind the sum itself. */
  private static int crc(ByteBuffer head) {
    CRC32C crc = new CRC32C();
    crc.update(head.slice(0, CRC_AT));
    crc.update(head.slice(CRC_AT + Integer.BYTES, BYTES - CRC_AT - Integer.BYTES));
    return (int) crc.getValue();
  }
}
