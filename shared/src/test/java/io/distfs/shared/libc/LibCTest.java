package io.distfs.shared.libc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LibCTest {
  private static final int NO_DESCRIPTOR = -1;

  @TempDir private Path directory;

  @Test
  void everyFunctionExists() {
    assertThat(LibC.values()).allMatch(function -> function.address().address() != 0);
  }

  @Test
  void eachWayOfReportingAFailureGivesTheErrno() {
    long expected = -Errno.EBADF.number();
    assertThat(LibC.CLOSE.tryCall(NO_DESCRIPTOR)).isEqualTo(expected);
    assertThat(LibC.READ.tryCall(NO_DESCRIPTOR, 0, 0)).isEqualTo(expected);
    assertThat(LibC.POSIX_FALLOCATE.tryCall(NO_DESCRIPTOR, 0, 1)).isEqualTo(expected);
    assertThatThrownBy(() -> LibC.CLOSE.call(NO_DESCRIPTOR))
        .isInstanceOfSatisfying(
            FsException.class, e -> assertThat(e.errno()).isEqualTo(Errno.EBADF));
  }

  @Test
  void anErrnoWithoutANameIsGivenByItsNumber() throws IOException {
    String noSocket = Files.createFile(directory.resolve("file")).toString();
    assertThatThrownBy(() -> DescriptorSocket.connect(DescriptorSocket.Type.DATAGRAM, noSocket))
        .hasMessageContaining("connect: errno 111");
  }

  @Test
  void anOffsetKeepsAll64Bits() throws IOException {
    Path file = Files.createFile(directory.resolve("file"));
    long offset = 5L << 30;
    int descriptor = FileDescriptors.open(file);
    assertThat(LibC.PWRITE.call(descriptor, new byte[] {1, 0, 2}, 3, offset)).isEqualTo(3);
    FileDescriptors.close(descriptor);
    assertThat(file).hasSize(offset + 3);
  }

  @Test
  void freedMemoryIsNotPassed() {
    MemorySegment freed;
    try (Arena arena = Arena.ofConfined()) {
      freed = arena.allocate(1);
    }
    assertThatThrownBy(() -> LibC.READ.tryCall(NO_DESCRIPTOR, freed, 1))
        .isInstanceOf(IllegalStateException.class);
  }
}
