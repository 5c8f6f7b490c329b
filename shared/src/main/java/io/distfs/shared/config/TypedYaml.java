package io.distfs.shared.config;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Makes YAML of what people, editors and Windows save as {@code key: value}. Every line stays where
 * it is. Stateless.
 */
final class TypedYaml {
  /** Without the blank that YAML wants, with a tab or a no-break space for it, or with "=". */
  private static final Pattern KEY =
      Pattern.compile("(?m)^([A-Za-z][\\w-]*)\\h*(?::(?!//)|=)\\h*(?=\\S)");

  private static final Pattern ITEM = Pattern.compile("(?m)^\\h*-\\h+(?=\\S)");
  private static final Pattern END = Pattern.compile("(?m)\\h+$");

  /** {@code [::1]:7400}, which YAML takes for a list with something behind it. */
  private static final Pattern IPV6 =
      Pattern.compile("(?m)^([\\w-]+: | +- )(\\[[0-9A-Fa-f:.]+(?:%\\w+)?\\]:\\d.*?)(\\h+#.*)?$");

  private TypedYaml() {}

  /** The YAML that a file's text means. */
  static String normalized(String typed) {
    String text = END.matcher(typed).replaceAll("");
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
}
