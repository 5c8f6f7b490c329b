package io.distfs.rules.row;

/**
 * Numbers in arrays, highest byte first. By hand and not by {@code ByteBuffer}, of which each
 * number is some 250 bytecodes more for the JIT compiler wherever it is used: that was a tenth of
 * what a server compiled in its first minute.
 */
public final class BigEndian {
  private BigEndian() {}

  static void putInt(byte[] bytes, int at, int value) {
    bytes[at] = (byte) (value >>> 24);
    bytes[at + 1] = (byte) (value >>> 16);
    bytes[at + 2] = (byte) (value >>> 8);
    bytes[at + 3] = (byte) value;
  }

  public static void putLong(byte[] bytes, int at, long value) {
    putInt(bytes, at, (int) (value >>> Integer.SIZE));
    putInt(bytes, at + Integer.BYTES, (int) value);
  }

  static int getInt(byte[] bytes, int at) {
    return bytes[at] << 24
        | (bytes[at + 1] & 0xFF) << 16
        | (bytes[at + 2] & 0xFF) << 8
        | (bytes[at + 3] & 0xFF);
  }

  static long getLong(byte[] bytes, int at) {
    return (long) getInt(bytes, at) << Integer.SIZE
        | Integer.toUnsignedLong(getInt(bytes, at + Integer.BYTES));
  }
}
