package io.distfs.rules.row;

import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Timestamp;
import java.util.Arrays;

/** Builds one stored value: a format version byte, then big-endian fields. Not thread-safe. */
public final class ValueWriter {
  private byte[] bytes;
  private int length;

  public ValueWriter(int version, int bytesExpected) {
    bytes = new byte[bytesExpected + 1];
    u8(version);
  }

  public ValueWriter u8(int value) {
    int at = room(1);
    bytes[at] = (byte) value;
    return this;
  }

  ValueWriter u16(int value) {
    int at = room(Short.BYTES);
    bytes[at] = (byte) (value >>> 8);
    bytes[at + 1] = (byte) value;
    return this;
  }

  ValueWriter i32(int value) {
    int at = room(Integer.BYTES);
    BigEndian.putInt(bytes, at, value);
    return this;
  }

  public ValueWriter i64(long value) {
    int at = room(Long.BYTES);
    BigEndian.putLong(bytes, at, value);
    return this;
  }

  ValueWriter time(Timestamp time) {
    return i64(time.seconds()).i32(time.nanos());
  }

  /** The bytes without their length: only as the last field. */
  ValueWriter rest(byte[] content) {
    int at = room(content.length);
    System.arraycopy(content, 0, bytes, at, content.length);
    return this;
  }

  /** The bytes without their length: only as the last field. */
  public ValueWriter rest(ByteString content) {
    int at = room(content.length());
    content.copyTo(bytes, at);
    return this;
  }

  /** A 32-bit length and the bytes. */
  ValueWriter bytes(ByteString content) {
    return i32(content.length()).rest(content);
  }

  public byte[] toBytes() {
    return length == bytes.length ? bytes : Arrays.copyOf(bytes, length);
  }

  /** Where a field of so many bytes goes. */
  private int room(int more) {
    int at = length;
    length += more;
    if (length > bytes.length) {
      bytes = Arrays.copyOf(bytes, Math.max(2 * bytes.length, length));
    }
    return at;
  }
}
