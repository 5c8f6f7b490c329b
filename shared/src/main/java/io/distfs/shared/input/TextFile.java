package io.distfs.shared.input;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.util.Arrays;
import java.util.function.UnaryOperator;
import org.apache.commons.io.input.XmlStreamReader;

/**
 * The decoded content of a text file that a user has written: configuration, tokens, keys,
 * credentials or certificates. Immutable.
 *
 * <p>{@link XmlStreamReader} reads any text, in the encoding of its byte order mark or else in
 * UTF-8. SnakeYAML's reader would reject a whole file for one Latin-1 letter in a comment.
 */
public final class TextFile {
  /** Replaces bytes that are invalid in the file's encoding. */
  public static final char UNDECODABLE = '\ufffd';

  private static final String BYTE_ORDER_MARK = "\ufeff";

  private final byte[] bytes;
  private final String text;
  private final Charset encoding;

  private TextFile(byte[] bytes, String text, Charset encoding) {
    this.bytes = bytes.clone();
    this.text = text;
    this.encoding = encoding;
  }

  /**
   * Decodes a file's content.
   *
   * @throws FsException EINVAL with cause and remedy; it neither names nor quotes the file
   */
  public static TextFile decode(byte[] bytes) {
    try (XmlStreamReader reader = XmlStreamReader.builder().setByteArray(bytes).get()) {
      String text = reader.readAllAsString();
      if (text.indexOf('\0') >= 0) {
        throw undecodable("it has NUL bytes, as UTF-16 without a byte order mark does");
      }
      return new TextFile(bytes, text, Charset.forName(reader.getEncoding()));
    } catch (IOException e) {
      throw undecodable(Reasons.of(e));
    }
  }

  private static FsException undecodable(String cause) {
    return new FsException(Errno.EINVAL, "the file is not text: " + cause + "; save it as UTF-8");
  }

  /** The text, without the byte order mark. */
  public String text() {
    return text;
  }

  /**
   * The bytes after an edit, with the same encoding and byte order mark. The edit may search for
   * and insert only ASCII.
   */
  public byte[] edited(UnaryOperator<String> edit) {
    // Latin-1 preserves every byte, also those of a comment that are not UTF-8.
    Charset lossless = encoding.equals(UTF_8) ? ISO_8859_1 : encoding;
    byte[] mark = BYTE_ORDER_MARK.getBytes(encoding);
    int start = Arrays.equals(Arrays.copyOf(bytes, mark.length), mark) ? mark.length : 0;
    byte[] body =
        edit.apply(new String(bytes, start, bytes.length - start, lossless)).getBytes(lossless);
    return ByteBuffer.allocate(start + body.length).put(bytes, 0, start).put(body).array();
  }
}
