package io.distfs.shared.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryTreeTest {
  @TempDir private Path root;

  @Test
  void linksAreDeletedButNotFollowed() throws IOException {
    Path outside = Files.createDirectory(root.resolve("outside"));
    Path kept = Files.createFile(outside.resolve("kept"));
    Path inner = Files.createDirectories(root.resolve("tree/inner"));
    Files.createFile(inner.resolve("file"));
    Files.createSymbolicLink(inner.resolve("link"), outside);
    Files.createSymbolicLink(inner.resolve("dangling"), root.resolve("absent"));
    Path link = Files.createSymbolicLink(root.resolve("link"), outside);

    DirectoryTree.delete(root.resolve("tree"));
    DirectoryTree.delete(link);
    DirectoryTree.delete(root.resolve("absent"));

    assertThat(root.toFile().list()).containsExactly("outside");
    assertThat(kept).exists();
  }
}
