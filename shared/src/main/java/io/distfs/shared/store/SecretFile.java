package io.distfs.shared.store;

import io.distfs.shared.config.TypedYaml;
import io.distfs.shared.input.TypedText;
import java.util.List;

/** A small text file of secrets, as editors and shells save it. Stateless. */
public final class SecretFile {
  private SecretFile() {}

  /**
   * Its lines without surrounding blanks or quotes, except blank lines and # comments. The file is
   * UTF-8 or UTF-16, with any line ends.
   */
  public static List<String> lines(byte[] file) {
    return new String(file, TypedYaml.encoding(file))
        .lines()
        .map(TypedText::bare)
        .filter(line -> !line.isEmpty() && !line.startsWith("#"))
        .toList();
  }
}
