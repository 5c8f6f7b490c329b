package io.distfs.integration.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.client.vfs.Vfs;
import io.distfs.integration.harness.EmbeddedSystem;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.NewMode;
import io.distfs.shared.id.InodeId;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Small files are stored with the metadata, and {@code df} counts them all the same. */
final class SmallFileSpaceTest {
  private static final int FILES = 256;
  private static final int FILE_BYTES = 32 << 10;
  private static final long MIB = 1 << 20;
  private static final int CREATE_TO_WRITE = 0101;

  @Test
  void theyCountOnceAndNoLongerThanTheyExist(@TempDir Path folder) {
    try (EmbeddedSystem system = EmbeddedSystem.start(folder)) {
      Vfs vfs = system.connect();
      try {
        for (int i = 0; i < FILES; i++) {
          write(vfs, i);
        }
        awaitUsed(vfs, 8 * MIB);
        for (int i = 0; i < FILES; i++) {
          vfs.unlink(InodeId.ROOT, FileName.of("f" + i), Credentials.ROOT);
        }
        awaitUsed(vfs, 0);
      } finally {
        EmbeddedSystem.end(vfs);
      }
    }
  }

  private static void write(Vfs vfs, int number) {
    byte[] content = new byte[FILE_BYTES];
    new SplittableRandom(number).nextBytes(content);
    Vfs.OpenFile file =
        vfs.create(
            InodeId.ROOT,
            FileName.of("f" + number),
            NewMode.of(0100644),
            CREATE_TO_WRITE,
            Credentials.ROOT);
    int _ = vfs.write(file, 0, ByteBuffer.wrap(content));
    vfs.sync(file, false);
    vfs.release(file);
  }

  private static void awaitUsed(Vfs vfs, long bytes) {
    await()
        .atMost(Duration.ofSeconds(40))
        .untilAsserted(
            () -> {
              var space = vfs.statistics();
              assertThat(space.totalBytes() - space.freeBytes()).isBetween(bytes, bytes + MIB);
            });
  }
}
