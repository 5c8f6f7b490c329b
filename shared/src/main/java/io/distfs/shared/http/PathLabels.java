package io.distfs.shared.http;

import java.nio.charset.StandardCharsets;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Hides the paths in a scrape, whichever metric or label has them. Thread-safe. */
final class PathLabels {
  /** A label's value in the Prometheus text format. */
  private static final Pattern VALUE = Pattern.compile("=\"(?:[^\"\\\\\\n]++|\\\\.)*+\"");

  /** Secret, so that a reader cannot confirm a guessed path. */
  private static final UUID SALT = UUID.randomUUID();

  private PathLabels() {}

  /** Replaces each value that has a slash by an alias, which keeps the series distinct. */
  static WebResponse hide(WebResponse scrape) {
    String text = new String(scrape.body().toByteArray(), StandardCharsets.UTF_8);
    String hidden =
        VALUE.matcher(text).replaceAll(value -> Matcher.quoteReplacement(shown(value.group())));
    return WebResponse.ok(scrape.contentType(), hidden.getBytes(StandardCharsets.UTF_8));
  }

  private static String shown(String value) {
    return value.contains("/")
        ? "=\"hidden-"
            + UUID.nameUUIDFromBytes((SALT + value).getBytes(StandardCharsets.UTF_8))
            + "\""
        : value;
  }
}
