package io.distfs.client.vfs;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.libc.OpenFlags;
import io.distfs.shared.message.BlockRead;
import io.distfs.shared.message.VectorRead;
import java.nio.ByteBuffer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Block requests of a mount that reads many files of one small block each. */
class MediumReadsTest {
  private static final int FILES = 64;
  private static final int BYTES = 256 << 10;
  private static final int READ_BYTES = 128 << 10;

  private final ColdMount mount = new ColdMount();

  @BeforeEach
  void plantAndList() {
    for (int i = 0; i < FILES; i++) {
      Vfs.OpenFile file = mount.other.create("f" + i);
      mount.other.write(file, 0, TestClient.random(i, BYTES));
      mount.other.vfs.release(file);
    }
    mount.begin();
    assertThat(mount.client.names(InodeId.ROOT)).hasSize(FILES);
  }

  @AfterEach
  void close() {
    mount.close();
  }

  @Test
  void filesInListingOrderShareTheirRequests() {
    IntStream.range(0, FILES).forEach(i -> check(i, i));
    assertThat(mount.sent(BlockRead.class).size() + mount.sent(VectorRead.class).size())
        .isLessThanOrEqualTo(FILES * 3 / 10);
    assertThat(bytesRequested()).isEqualTo(FILES * BYTES);
  }

  @Test
  void scatteredFilesFetchNothingExtra() {
    IntStream.of(5, 40, 20, 30).forEach(i -> check(i, i));
    assertThat(bytesRequested()).isEqualTo(4 * BYTES);
  }

  @Test
  void readersOfTrailersFetchNothingExtra() {
    for (int i = 0; i < FILES; i++) {
      Vfs.OpenFile file = mount.client.open("f" + i);
      assertThat(mount.client.read(file, BYTES - 100, 100)).hasSize(100);
      mount.vfs.release(file);
    }
    assertThat(bytesRequested()).isLessThan(FILES * BYTES / 10);
  }

  @Test
  void aFileThatChangesAfterItsPrefetchIsReadAnew() {
    IntStream.range(0, 4).forEach(i -> check(i, i));
    Vfs.OpenFile file =
        mount.other.vfs.open(mount.other.lookup("f4").inode(), OpenFlags.O_WRONLY, ColdMount.WHO);
    mount.other.write(file, 0, TestClient.random(FILES, BYTES));
    mount.other.vfs.release(file);
    check(4, FILES);
  }

  @Test
  void failedPrefetchesReachNoReader() {
    mount.server =
        request -> {
          if (request instanceof VectorRead) {
            throw new FsException(Errno.ENOENT, "injected");
          }
        };
    IntStream.range(0, 8).forEach(i -> check(i, i));
    assertThat(mount.sent(VectorRead.class)).isNotEmpty();
  }

  private int bytesRequested() {
    return Stream.concat(
            mount.sent(BlockRead.class).stream(),
            mount.sent(VectorRead.class).stream().flatMap(read -> read.ranges().stream()))
        .mapToInt(BlockRead::length)
        .sum();
  }

  private void check(int number, long seed) {
    Vfs.OpenFile file = mount.client.open("f" + number);
    ByteBuffer all = ByteBuffer.allocate(BYTES);
    for (int offset = 0; offset < BYTES; offset += READ_BYTES) {
      all.put(mount.client.read(file, offset, READ_BYTES));
    }
    mount.vfs.release(file);
    assertThat(all.array()).isEqualTo(TestClient.random(seed, BYTES));
  }
}
