package io.distfs.rules.row;

import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Timestamp;
import java.util.Arrays;

/**
 * Reads one stored value: checks its format version, then every field against the bytes left.
 * Anything wrong is a {@link CorruptStateException} naming the kind of record. Not thread-safe.
 */
public final class ValueReader {
  private static final int NANOS_PER_SECOND = 1_000_000_000;

  private final String what;
  private final byte[] value;
  private int next;

  public ValueReader(String what, int version, byte[] value) {
    this.what = what;
    this.value = value;
    this.next = Birth.prefixBytes(value);
    int have = u8();
    if (have != version) {
      throw new CorruptStateException(
          what + " of format version " + have + ", want " + version + " (or newer software)");
    }
  }

  public int u8() {
    return value[need(1)] & 0xFF;
  }

  int u16() {
    int at = need(Short.BYTES);
    return (value[at] & 0xFF) << 8 | (value[at + 1] & 0xFF);
  }

  int i32() {
    return BigEndian.getInt(value, need(Integer.BYTES));
  }

  public long i64() {
    return BigEndian.getLong(value, need(Long.BYTES));
  }

  /** A 32-bit count within a limit. */
  int count(int limit) {
    int count = i32();
    if (count < 0 || count > limit) {
      throw new CorruptStateException(what + " with a count of " + count + ", limit " + limit);
    }
    return count;
  }

  Timestamp time() {
    long seconds = i64();
    int nanos = i32();
    if (nanos < 0 || nanos >= NANOS_PER_SECOND) {
      throw new CorruptStateException(what + " with " + nanos + " nanoseconds in a time");
    }
    return new Timestamp(seconds, nanos);
  }

  byte[] rest() {
    return Arrays.copyOfRange(value, need(left()), value.length);
  }

  ByteString bytes() {
    int length = count(left());
    int at = need(length);
    return ByteString.wrap(Arrays.copyOfRange(value, at, at + length));
  }

  public boolean hasMore() {
    return left() > 0;
  }

  /** Nothing may be left. */
  void end() {
    if (hasMore()) {
      throw new CorruptStateException(what + " with " + left() + " bytes too many");
    }
  }

  private int left() {
    return value.length - next;
  }

  /** Where a field of so many bytes begins. */
  private int need(int bytes) {
    if (left() < bytes) {
      throw new CorruptStateException(
          what + " cut short: " + left() + " bytes left, want " + bytes);
    }
    int at = next;
    next += bytes;
    return at;
  }
}
