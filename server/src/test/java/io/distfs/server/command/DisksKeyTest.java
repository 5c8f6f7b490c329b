package io.distfs.server.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.shared.error.FsException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The key {@code disks} as people type it. */
class DisksKeyTest {
  @TempDir private Path folder;

  private List<Path> load(String value) throws IOException {
    return ServerKeys.load(
            Files.writeString(
                folder.resolve("server.yaml"), "data: /srv/data\ndisks: " + value + "\n"))
        .get(ServerKeys.DISKS);
  }

  @ParameterizedTest
  @ValueSource(strings = {"/a, /b c", "[/a/, /b c]", "\n  - /a\n  - /x/../b c"})
  void listsAreRead(String value) throws IOException {
    assertThat(load(value)).containsExactly(Path.of("/a"), Path.of("/b c"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"a", "/a, /a/", "/a, /a/b", "/a /b", "/a,,/b", "/srv", "/srv/data/blocks"})
  void mistakesAreRefusedWithTheirLine(String value) {
    assertThatThrownBy(() -> load(value))
        .isInstanceOf(FsException.class)
        .hasMessageContaining("line 2");
  }
}
