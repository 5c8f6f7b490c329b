package io.distfs.integration.harness;

import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.util.List;
import java.util.Locale;

/** What {@code ./run-tests --without} can leave out. Any other skip fails that command. */
public enum OptionalTool {
  S3,
  KUBERNETES,
  QEMU,
  BROWSER;

  /** Aborts the test if the tool is left out, or missing. */
  public void require(boolean isInstalled) {
    String word = name().toLowerCase(Locale.ROOT);
    List<String> without = List.of(System.getProperty("distfs.without", "").split(",", -1));
    // scripts/reports.bash knows these words.
    assumeFalse(without.contains(word), "left out by --without " + word);
    assumeTrue(isInstalled, "needs " + word + ", which ./run-tests --extended sets up");
  }
}
