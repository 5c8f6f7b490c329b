package io.distfs.shared.fs;

import io.distfs.shared.Supported;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * One component of a path: 1..255 bytes, any but {@code '/'} and NUL, never "." or "..". Names are
 * bytes and never pass through a charset. Immutable.
 */
@Supported
public final class FileName implements Comparable<FileName> {
  /** NAME_MAX, limits.h. */
  public static final int BYTES_MAX = 255;

  private static final HexFormat ESCAPES = HexFormat.of().withPrefix("\\x");

  private final byte[] bytes;

  private FileName(byte[] bytes) {
    this.bytes = bytes;
  }

  /**
   * A name of these bytes (copied).
   *
   * @throws FsException ENAMETOOLONG over 255 bytes; EINVAL if empty, ".", ".." or with a forbidden
   *     byte
   */
  public static FileName of(byte[] bytes) {
    if (bytes.length > BYTES_MAX) {
      throw new FsException(
          Errno.ENAMETOOLONG, "name of " + bytes.length + " bytes, limit " + BYTES_MAX);
    }
    for (byte b : bytes) {
      if (b == '/' || b == 0) {
        throw new FsException(Errno.EINVAL, "name with a '/' or NUL byte: " + printable(bytes));
      }
    }
    if (bytes.length == 0 || isDots(bytes)) {
      throw new FsException(Errno.EINVAL, "not a name: '" + printable(bytes) + "'");
    }
    return new FileName(bytes.clone());
  }

  /** A name given as text, in UTF-8. For tests and messages; the kernel's names are bytes. */
  public static FileName of(String text) {
    return of(text.getBytes(StandardCharsets.UTF_8));
  }

  /** A copy of the bytes. */
  public byte[] bytes() {
    return bytes.clone();
  }

  /** A read-only view of the bytes, without a copy. */
  public ByteBuffer asBuffer() {
    return ByteBuffer.wrap(bytes).asReadOnlyBuffer();
  }

  /** Number of bytes, 1..255. */
  public int length() {
    return bytes.length;
  }

  /** Byte at an index. */
  public byte byteAt(int index) {
    return bytes[index];
  }

  @Override
  public int compareTo(FileName other) {
    return Arrays.compareUnsigned(bytes, other.bytes);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof FileName name && Arrays.equals(bytes, name.bytes);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(bytes);
  }

  /** For people and logs, as {@link #printable}. */
  @Override
  public String toString() {
    return printable(bytes);
  }

  /** Whether these are the bytes of "." or "..", which lead somewhere and name nothing. */
  public static boolean isDots(byte[] bytes) {
    return (bytes.length == 1 && bytes[0] == '.')
        || (bytes.length == 2 && bytes[0] == '.' && bytes[1] == '.');
  }

  /**
   * Bytes of names and paths for people, as one line: UTF-8 text, with invalid bytes and with
   * control and bidirectional characters as {@code \xNN}. Text that it has escaped stays the same.
   */
  public static String printable(byte[] bytes) {
    CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
    ByteBuffer in = ByteBuffer.wrap(bytes);
    CharBuffer valid = CharBuffer.allocate(bytes.length);
    StringBuilder text = new StringBuilder(bytes.length);
    while (in.hasRemaining()) {
      CoderResult result = decoder.decode(in, valid.clear(), true);
      valid.flip().codePoints().forEach(character -> append(text, character));
      if (result.isError()) {
        ESCAPES.formatHex(text, new byte[] {in.get()});
      }
    }
    return text.toString();
  }

  private static void append(StringBuilder text, int character) {
    switch (Character.getType(character)) {
      case Character.CONTROL,
          Character.FORMAT,
          Character.LINE_SEPARATOR,
          Character.PARAGRAPH_SEPARATOR ->
          ESCAPES.formatHex(text, Character.toString(character).getBytes(StandardCharsets.UTF_8));
      default -> text.appendCodePoint(character);
    }
  }
}
