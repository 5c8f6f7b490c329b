package io.distfs.integration.simulation;

import io.distfs.shared.id.InodeId;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/** File content that names its inode every few bytes, so that any leak of it can be told. */
final class MarkedContent {
  private static final long MARK = 0x6564_6F6E_695F_7364L;

  /**
   * The mark; the inode twice, since a cut can join it to any bytes; and noise against compression.
   */
  private static final int RECORD_BYTES = 4 * Long.BYTES;

  private MarkedContent() {}

  /** The first bytes of a file. */
  static byte[] of(InodeId file, int length) {
    RandomGenerator noise = new SplittableRandom(file.value());
    ByteBuffer bytes = ByteBuffer.allocate(length + RECORD_BYTES);
    while (bytes.position() < length) {
      bytes.putLong(MARK).putLong(file.value()).putLong(~file.value()).putLong(noise.nextLong());
    }
    return Arrays.copyOf(bytes.array(), length);
  }

  /** The files of which these bytes show something. */
  static Set<InodeId> filesIn(ByteBuffer any) {
    ByteBuffer bytes = any.slice().order(ByteOrder.BIG_ENDIAN);
    Set<InodeId> found = new TreeSet<>();
    for (int at = 0; at + 3 * Long.BYTES <= bytes.limit(); at++) {
      if (bytes.getLong(at) == MARK
          && bytes.getLong(at + Long.BYTES) == ~bytes.getLong(at + 2 * Long.BYTES)) {
        found.add(new InodeId(bytes.getLong(at + Long.BYTES)));
      }
    }
    return found;
  }
}
