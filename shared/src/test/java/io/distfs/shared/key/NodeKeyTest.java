package io.distfs.shared.key;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeKeyTest {
  @TempDir private Path folder;

  @Test
  void processesThatStartTogetherGetOneKeyThatOnlyTheirOwnerCanRead() throws Exception {
    Path file = folder.resolve("new folder/key.p12");
    List<CompletableFuture<NodeKey>> made =
        Stream.generate(() -> CompletableFuture.supplyAsync(() -> NodeKey.loadOrMake(file)))
            .limit(2)
            .toList();
    KeyId id = made.getFirst().join().id();
    assertThat(made.getLast().join().id()).isEqualTo(id);
    assertThat(NodeKey.load(file).id()).isEqualTo(id);
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
    try (Stream<Path> left = Files.list(folder.resolve("new folder"))) {
      assertThat(left).containsExactly(file);
    }
    assertThat(made.getFirst().join().toString()).isEqualTo("key " + id);
  }

  @Test
  void keysThatOthersCanReadAndFilesThatAreNoneAreRefusedWithWhatToDo() throws Exception {
    Path file = folder.resolve("key.p12");
    assertThatThrownBy(() -> NodeKey.load(file)).hasMessageContaining("ENOENT");
    Files.writeString(file, "no key");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
    assertThatThrownBy(() -> NodeKey.load(file)).hasMessageContaining("chmod 600 " + file);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    assertThatThrownBy(() -> NodeKey.load(file)).hasMessageContaining("is not a key file");
  }
}
