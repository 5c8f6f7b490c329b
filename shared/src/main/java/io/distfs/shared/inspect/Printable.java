package io.distfs.shared.inspect;

import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.FileName;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;

/** Makes file, host and process names safe to show on a terminal or a page. Stateless. */
public final class Printable {
  private Printable() {}

  /** UTF-8 text, with invalid bytes and control and bidirectional characters as {@code \xNN}. */
  public static String of(ByteString name) {
    CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
    ByteBuffer in = name.asBuffer();
    CharBuffer valid = CharBuffer.allocate(name.length());
    StringBuilder text = new StringBuilder();
    while (in.hasRemaining()) {
      CoderResult result = decoder.decode(in, valid.clear(), true);
      valid.flip().codePoints().forEach(character -> text.append(escape(character)));
      if (result.isError()) {
        text.append(FileName.printable(new byte[] {in.get()}));
      }
    }
    return text.toString();
  }

  public static String of(String name) {
    return of(ByteString.of(name));
  }

  private static String escape(int character) {
    String text = Character.toString(character);
    return switch (Character.getType(character)) {
      case Character.CONTROL,
          Character.FORMAT,
          Character.LINE_SEPARATOR,
          Character.PARAGRAPH_SEPARATOR ->
          FileName.printable(text.getBytes(StandardCharsets.UTF_8));
      default -> text;
    };
  }
}
