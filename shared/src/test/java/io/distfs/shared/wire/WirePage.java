package io.distfs.shared.wire;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The tables of docs/internals/wire.md, for tests that compare them with the code. */
public final class WirePage {
  private WirePage() {}

  /** The rows of the first table whose header starts with this text; empty if there is none. */
  public static List<String> rows(String header) throws IOException {
    Path page = Path.of(System.getProperty("distfs.root"), "docs/internals/wire.md");
    return Files.readAllLines(page).stream()
        .dropWhile(line -> !line.startsWith(header))
        .takeWhile(line -> line.startsWith("|"))
        .skip(2)
        .toList();
  }
}
