package io.distfs.mount.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RescueDirectoriesTest {
  @Test
  void configuredDirectoryComesFirst() {
    assertThat(RescueDirectories.of(Optional.of(Path.of("/srv/rescue")), Path.of("/mnt"), true))
        .startsWith(Path.of("/srv/rescue"));
  }

  @Test
  void defaultOnTheMountItselfIsSkipped() {
    assertThat(RescueDirectories.of(Optional.empty(), Path.of("/var"), true))
        .containsExactly(Path.of("/tmp"));
  }

  @Test
  void configuredDirectoryOnTheMountItselfIsRefused() {
    assertThatThrownBy(
            () -> RescueDirectories.of(Optional.of(Path.of("/mnt/a")), Path.of("/mnt"), true))
        .hasMessageContaining("outside /mnt");
  }
}
