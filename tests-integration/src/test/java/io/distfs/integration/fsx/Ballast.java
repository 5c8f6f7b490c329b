package io.distfs.integration.fsx;

import static io.distfs.integration.syscall.Flags.O_CREAT;
import static io.distfs.integration.syscall.Flags.O_RDWR;

import io.distfs.integration.syscall.Data;
import io.distfs.integration.syscall.Descriptors;
import io.distfs.integration.syscall.FailedCall;
import io.distfs.integration.syscall.LinuxError;
import java.nio.file.Path;

/**
 * A file that takes what is left of its directory's quota, so that writes beside it are refused.
 * Lowering the quota instead would take effect only after a while. Not thread-safe.
 */
final class Ballast implements AutoCloseable {
  /** A power of two, and small enough that the quota is always tight, and therefore exact. */
  static final int QUOTA_BYTES = 1 << 18;

  private final int fd;

  Ballast(Path directory) {
    fd = Descriptors.open(directory.resolve("ballast").toString(), O_RDWR | O_CREAT, 0600);
  }

  void fill() {
    long size = 0;
    for (int step = QUOTA_BYTES; step > 0; step /= 2) {
      try {
        Data.fallocate(fd, 0, size, step);
        size += step;
      } catch (FailedCall e) {
        if (e.errno() != LinuxError.EDQUOT.number()) {
          throw e;
        }
      }
    }
  }

  void empty() {
    Data.ftruncate(fd, 0);
  }

  @Override
  public void close() {
    empty();
    Descriptors.close(fd);
  }
}
