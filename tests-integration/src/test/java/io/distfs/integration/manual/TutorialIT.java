package io.distfs.integration.manual;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The tutorial works in a checkout. */
final class TutorialIT {
  @ParameterizedTest
  @ValueSource(strings = {"root", "nobody"})
  void eachCommandSucceedsAndPrintsWhatThePageShows(String user, @TempDir Path home)
      throws IOException {
    Tutorial.inCheckout().follow(user, home);
  }
}
