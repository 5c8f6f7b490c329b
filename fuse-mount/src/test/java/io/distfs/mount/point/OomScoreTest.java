package io.distfs.mount.point;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OomScoreTest {
  @ParameterizedTest
  @CsvSource({"0, -900", "200, -900", "-1, -1", "-997, -997"})
  void scoreIsLoweredUnlessItIsNegative(String before, String after, @TempDir Path directory)
      throws IOException {
    Path file = Files.writeString(directory.resolve("oom_score_adj"), before + "\n");
    OomScore.lower(file);
    assertThat(file).hasContent(after);
  }
}
