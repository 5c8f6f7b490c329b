package io.distfs.mount.direct;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.shared.error.Errno;
import io.distfs.shared.libc.FileDescriptors;
import io.distfs.shared.libc.LibC;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DeviceTest {
  private static final int O_RDWR = 2;
  private static final int F_DUPFD = 0;

  @Test
  void aLateWriteReachesNoFileThatWasOpenedSinceTheClose(@TempDir Path directory)
      throws IOException {
    Path rescued = Files.createFile(directory.resolve("rescued"));
    int file = LibC.OPEN.call(rescued, O_RDWR);
    Device device = new Device(LibC.OPEN.call("/dev/null", O_RDWR));

    device.close();
    // Takes the device's number if that is free, as the next open in the process could.
    int next = LibC.FCNTL.call(file, F_DUPFD, device.descriptor());

    try (Arena arena = Arena.ofConfined()) {
      int errno = device.write(arena.allocate(8), 8);

      assertThat(rescued).isEmptyFile();
      assertThat(errno).isEqualTo(Errno.EBADF.number());
    } finally {
      FileDescriptors.close(next);
      FileDescriptors.close(file);
    }
  }
}
