package io.distfs.integration.coherence;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The product as it is shows nothing old in any {@link Scene}, and loses or refuses nothing. */
final class ScenesTest {
  @TempDir private Path folder;

  @ParameterizedTest
  @EnumSource(names = "ANSWER_AFTER_RECALL")
  void nothingOldIsSeen(Scene scene) {
    assertThat(scene.play(folder.resolve("data")).old()).isEmpty();
  }

  @Tag("full")
  @ParameterizedTest
  @EnumSource
  void nothingOldIsSeenInAnyScene(Scene scene) {
    nothingOldIsSeen(scene);
  }

  @Tag("full")
  @ParameterizedTest
  @EnumSource
  void bugCanBePlanted(LeaseBug bug) throws IOException {
    assertThat(bug.plant(folder)).isNotEmpty();
  }
}
