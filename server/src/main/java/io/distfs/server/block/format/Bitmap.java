package io.distfs.server.block.format;

import static io.distfs.server.block.format.LittleEndian.LONG;

import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.BitSet;

/**
 * The persisted allocation bitmap: a set bit is a unit of a forced block. It is written when the
 * file is recovered, idle or closed. Confined to one thread.
 *
 * <p>One 64-bit word speaks of the 64 units whose slots fill one page of the slot table: after an
 * orderly close a zero word lets the scan skip that page.
 */
public final class Bitmap {
  private final MemorySegment words;

  /** The bitmap of a mapped block file. */
  public Bitmap(MemorySegment memory, Geometry geometry) {
    words = memory.asSlice(geometry.bitmapOffset(), (long) geometry.bitmapWords() * Long.BYTES);
  }

  /** The bytes of a bitmap with these units in use. */
  public static byte[] encode(BitSet used, Geometry geometry) {
    return Arrays.copyOf(used.toByteArray(), geometry.bitmapWords() * Long.BYTES);
  }

  /** The word of units 64 n to 64 n + 63. */
  public long word(int index) {
    return words.get(LONG, (long) index * Long.BYTES);
  }

  /** CRC32C of all words. */
  public int checksum() {
    return Crc.of(words, 0, words.byteSize());
  }
}
