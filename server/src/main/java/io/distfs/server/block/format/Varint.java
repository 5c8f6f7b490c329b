package io.distfs.server.block.format;

import java.nio.ByteBuffer;

/** Signed integers in 1 to 10 bytes, as the {@code sint64} of Protocol Buffers. Stateless. */
public final class Varint {
  /** The longest encoding. */
  public static final int BYTES_MAX = 10;

  private Varint() {}

  /** Appends a value. */
  public static void put(ByteBuffer out, long value) {
    long rest = (value << 1) ^ (value >> 63);
    for (; rest >>> 7 != 0; rest >>>= 7) {
      out.put((byte) (rest | 0x80));
    }
    out.put((byte) rest);
  }

  /** Consumes a value; {@link java.nio.BufferUnderflowException} if it is cut short. */
  public static long get(ByteBuffer in) {
    long bits = 0;
    byte next = -1;
    for (int shift = 0; next < 0 && shift < Long.SIZE; shift += 7) {
      next = in.get();
      bits |= (next & 0x7fL) << shift;
    }
    return (bits >>> 1) ^ -(bits & 1);
  }
}
