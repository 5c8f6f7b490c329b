package io.distfs.shared.mount;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.shared.id.InodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalMountTest {
  private static final MountTable TABLE =
      MountTable.parse(
          List.of(
              "1 0 8:1 / / rw - ext4 /dev/sda1 rw",
              "2 1 0:51 / /no/a\\040b rw shared:4 - fuse.distfs one:7400 rw,user_id=1000,group_id=5",
              "3 2 0:52 / /no/a\\040b/tmp rw - tmpfs tmpfs rw",
              "4 1 7:0 /sub /no/bind rw - fuseblk.distfs two:7400 rw,user_id=0"));

  @Test
  void pathsAreFoundThroughBindMountsAndSymlinks(@TempDir Path folder) throws IOException {
    Path link = Files.createSymbolicLink(folder.resolve("link"), Path.of("/no/a b/x"));
    assertThat(LocalMount.of(link.resolve("../y"), TABLE))
        .isEqualTo(new LocalMount("0:51", "one:7400", 1000, InodeId.ROOT, Path.of("/y")));
    assertThat(LocalMount.of(Path.of("/no/a b"), TABLE).entries()).isEmpty();
    assertThat(LocalMount.of(Path.of("/no/bind/f"), TABLE).inside()).hasToString("/sub/f");
  }

  @Test
  void otherFilesystemsAndSymlinkLoopsAreRefused(@TempDir Path folder) throws IOException {
    Path loop = Files.createSymbolicLink(folder.resolve("loop"), Path.of("loop"));
    for (Path path : List.of(loop, Path.of("/no/a b/tmp/f"), Path.of("/no/binder"))) {
      assertThatThrownBy(() -> LocalMount.of(path, TABLE))
          .hasMessageContaining("not on a DistFS mount");
    }
  }
}
