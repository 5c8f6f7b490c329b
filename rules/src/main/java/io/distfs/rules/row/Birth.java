package io.distfs.rules.row;

/**
 * The prefix of a versioned row's value: the byte 255, then the number of the first snapshot that
 * can contain the row. Written only while snapshots exist; a value without it has birth 0. {@link
 * ValueReader} skips it, so codecs do not know of it. Stateless.
 */
public final class Birth {
  private static final byte MARK = (byte) 255;
  private static final int BYTES = 1 + Long.BYTES;

  private Birth() {}

  static int prefixBytes(byte[] value) {
    return value.length > BYTES && value[0] == MARK ? BYTES : 0;
  }

  public static int payloadBytes(byte[] value) {
    return value.length - prefixBytes(value);
  }

  public static long of(byte[] value) {
    return prefixBytes(value) == 0 ? 0 : BigEndian.getLong(value, 1);
  }

  /** The value with this birth, in place of any that it has. */
  public static byte[] stamp(long birth, byte[] value) {
    if (of(value) == birth) {
      return value;
    }
    int prefix = birth == 0 ? 0 : BYTES;
    byte[] stamped = new byte[prefix + payloadBytes(value)];
    if (prefix > 0) {
      stamped[0] = MARK;
      BigEndian.putLong(stamped, 1, birth);
    }
    System.arraycopy(value, prefixBytes(value), stamped, prefix, payloadBytes(value));
    return stamped;
  }
}
