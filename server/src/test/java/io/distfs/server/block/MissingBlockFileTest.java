package io.distfs.server.block;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.server.block.medium.MappedDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MissingBlockFileTest {
  @TempDir private Path root;

  @Test
  void aLostFileIsForgottenButAnUnmountedOrBusyDiskIsNot() throws IOException {
    Path blocks = Files.createDirectory(root.resolve("blocks"));
    Path record = Files.writeString(root.resolve("blocks.txt"), "00000000.blk\n00000001.blk\n");
    assertThatThrownBy(() -> MappedDirectory.forgetMissing(blocks, record, false))
        .hasMessageContaining("--all");

    Path left = Files.createFile(blocks.resolve("00000001.blk"));
    assertThatThrownBy(() -> MappedDirectory.take(blocks, record))
        .hasMessageContaining("forget-missing " + blocks);
    assertThat(MappedDirectory.forgetMissing(blocks, record, false))
        .containsExactly("00000000.blk");
    try (MappedDirectory taken = MappedDirectory.take(blocks, record)) {
      assertThat(taken.numbers()).containsExactly(1);
      assertThatThrownBy(() -> MappedDirectory.forgetMissing(blocks, record, true))
          .hasMessageContaining("in use");
    }

    Files.delete(left);
    assertThat(MappedDirectory.forgetMissing(blocks, record, true)).containsExactly("00000001.blk");
  }
}
