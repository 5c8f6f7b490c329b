package io.distfs.rules.row;

/** Values that are one number: reclaim counters, nonces. Stateless. */
public final class NumberCodec {
  private static final int VERSION = 1;

  private NumberCodec() {}

  public static byte[] encode(long number) {
    return new ValueWriter(VERSION, Long.BYTES).i64(number).toBytes();
  }

  public static long decode(byte[] value) {
    ValueReader in = new ValueReader("number", VERSION, value);
    long number = in.i64();
    in.end();
    return number;
  }

  /** A value that only says that its key exists. */
  public static byte[] presence() {
    return new ValueWriter(VERSION, 0).toBytes();
  }

  public static void checkPresence(byte[] value) {
    new ValueReader("presence record", VERSION, value).end();
  }
}
