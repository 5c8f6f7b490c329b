package io.distfs.server.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Capacity follows what the filesystems hold. */
final class DiskSizesTest {
  @TempDir private Path folder;

  @Test
  void grownDiskIsUsedWithoutARestart() throws IOException {
    try (TestDisks disks = new TestDisks(folder.resolve("data"))) {
      long before = disks.array.usage().totalBytes();
      int beyond = (int) (before / TestDisks.BLOCK_BYTES) + 1;
      assertThatThrownBy(() -> disks.write(1, beyond)).hasMessageContaining("ENOSPC");

      disks.capacityBytes *= 2;
      disks.tickUntil(() -> disks.array.usage().totalBytes() == 2 * before);
      disks.write(beyond, beyond + 10);
    }
  }

  @Test
  void freeSpaceOfOneFilesystemIsCountedOnce() throws IOException {
    try (TestDisks disks = new TestDisks(folder.resolve("data"))) {
      long perFile = disks.array.usage().totalBytes() / 8;
      disks.usableBytes = 7 * TestDisks.FILE_BYTES;
      disks.configure(folder.resolve("a"), folder.resolve("b"), folder.resolve("c"));
      disks.array.disks().tick();
      assertThat(disks.array.usage().totalBytes()).isEqualTo(7 * perFile);

      disks.usableBytes = TestDisks.FILE_BYTES; // it has shrunk, or other files have taken it
      disks.tickUntil(() -> disks.array.usage().totalBytes() == perFile);
    }
  }
}
