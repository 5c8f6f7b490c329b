package io.distfs.shared.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.distfs.shared.error.FsException;
import io.distfs.shared.input.TextFile;
import io.distfs.shared.input.TypedText;
import io.distfs.shared.json.JsonText;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A small text file of secrets, as editors and shells save it. Stateless. */
public final class SecretFile {
  private SecretFile() {}

  /**
   * Its lines without surrounding blanks or quotes, except blank lines and # comments.
   *
   * @throws FsException EINVAL as {@link TextFile#decode} does
   */
  public static List<String> lines(byte[] file) {
    return lines(TextFile.decode(file).text());
  }

  static List<String> lines(String text) {
    return text.lines()
        .map(TypedText::bare)
        .filter(line -> !line.isEmpty() && !line.startsWith("#"))
        .toList();
  }

  /** Whether these {@link #lines} begin a JSON object. */
  public static boolean isJson(List<String> lines) {
    return !lines.isEmpty() && lines.getFirst().startsWith("{");
  }

  /** Empty if it does not parse. The parser's message is dropped, because it quotes the text. */
  public static Optional<Map<String, Object>> json(List<String> lines) {
    try {
      return Optional.of(JsonText.parseObject(String.join("\n", lines).getBytes(UTF_8)));
    } catch (IOException _) {
      return Optional.empty();
    }
  }
}
