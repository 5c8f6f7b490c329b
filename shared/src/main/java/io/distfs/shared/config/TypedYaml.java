package io.distfs.shared.config;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Makes YAML of what people, editors and Windows save as {@code key: value}. Every line stays where
 * it is. Stateless.
 */
public final class TypedYaml {
  /** Stands where a byte is no letter of the file's encoding; harmless in a comment. */
  static final char UNREADABLE = '\ufffd';

  private static final char BYTE_ORDER_MARK = '\ufeff';

  /** Without the blank that YAML wants, with a tab or a no-break space for it, or with "=". */
  private static final Pattern KEY =
      Pattern.compile("(?m)^([A-Za-z][\\w-]*)\\h*(?::(?!//)|=)\\h*(?=\\S)");

  private static final Pattern ITEM = Pattern.compile("(?m)^\\h*-\\h+(?=\\S)");
  private static final Pattern END = Pattern.compile("(?m)\\h+$");

  /** {@code [::1]:7400}, which YAML takes for a list with something behind it. */
  private static final Pattern IPV6 =
      Pattern.compile("(?m)^([\\w-]+: | +- )(\\[[0-9A-Fa-f:.]+(?:%\\w+)?\\]:\\d.*?)(\\h+#.*)?$");

  private TypedYaml() {}

  /** The text of a file. */
  static String text(byte[] bytes) {
    String text = new String(bytes, encoding(bytes));
    if (!text.isEmpty() && text.charAt(0) == BYTE_ORDER_MARK) {
      text = text.substring(1);
    }
    text = END.matcher(text).replaceAll("");
    text = KEY.matcher(text).replaceAll("$1: ");
    text = ITEM.matcher(text).replaceAll("  - ");
    return IPV6.matcher(text)
        .replaceAll(
            found ->
                Matcher.quoteReplacement(
                    found.group(1)
                        + "'"
                        + found.group(2)
                        + "'"
                        + (found.group(3) == null ? "" : found.group(3))));
  }

  /**
   * That of a file: by the byte order mark or, without one, by where the zeros of Latin letters
   * are.
   */
  public static Charset encoding(byte[] bytes) {
    int first = bytes.length < 2 ? 1 : bytes[0] & 0xff;
    int second = bytes.length < 2 ? 1 : bytes[1] & 0xff;
    if ((first == 0xff && second == 0xfe) || (first != 0 && second == 0)) {
      return StandardCharsets.UTF_16LE;
    }
    if ((first == 0xfe && second == 0xff) || (first == 0 && second != 0)) {
      return StandardCharsets.UTF_16BE;
    }
    return StandardCharsets.UTF_8;
  }
}
