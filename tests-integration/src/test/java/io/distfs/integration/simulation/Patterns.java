package io.distfs.integration.simulation;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.SplittableRandom;

/** File content that tells which write it is from, in words of eight bytes. */
final class Patterns {
  private Patterns() {}

  /** Those of odd writes can be compressed. */
  private static long word(int write, int index) {
    long noise =
        new SplittableRandom((long) write << 32 | (write % 2 == 1 ? index / 64 : index)).nextInt();
    return (long) write << 32 | (noise & 0xFFFF_FFFFL);
  }

  static byte[] of(int write, int length) {
    ByteBuffer bytes = ByteBuffer.allocate(length + Long.BYTES);
    for (int index = 0; bytes.position() < length; index++) {
      bytes.putLong(word(write, index));
    }
    return Arrays.copyOf(bytes.array(), length);
  }

  /** The write that a word is from: 0 for zeros, and -1 for none. */
  static int writeAt(byte[] bytes, int index) {
    long word = ByteBuffer.wrap(bytes).getLong(index * Long.BYTES);
    int write = (int) (word >>> 32);
    return word == 0 || word == word(write, index) ? write : -1;
  }
}
