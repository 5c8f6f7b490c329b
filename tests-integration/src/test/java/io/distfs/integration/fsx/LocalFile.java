package io.distfs.integration.fsx;

import static io.distfs.integration.syscall.Flags.FALLOC_FL_KEEP_SIZE;
import static io.distfs.integration.syscall.Flags.FALLOC_FL_PUNCH_HOLE;
import static io.distfs.integration.syscall.Flags.FALLOC_FL_ZERO_RANGE;
import static io.distfs.integration.syscall.Flags.O_RDWR;
import static io.distfs.integration.syscall.Flags.O_TMPFILE;
import static io.distfs.integration.syscall.Flags.SEEK_SET;

import io.distfs.integration.syscall.Attributes;
import io.distfs.integration.syscall.Data;
import io.distfs.integration.syscall.Descriptors;
import java.nio.file.Path;

/** An unnamed file on a local filesystem: the oracle, or the target of a {@code sendfile}. */
final class LocalFile implements AutoCloseable {
  private final int fd;

  LocalFile(Path directory) {
    fd = Descriptors.open(directory.toString(), O_RDWR | O_TMPFILE, 0600);
  }

  long size() {
    return Attributes.fstat(fd).size();
  }

  byte[] read(Range range) {
    return Data.pread(fd, range.length(), range.offset());
  }

  void write(long offset, byte[] bytes) {
    if (Data.pwrite(fd, bytes, offset) != bytes.length) {
      throw new IllegalStateException("short write to a local file: is its disk full?");
    }
  }

  void truncate(long size) {
    Data.ftruncate(fd, size);
  }

  /** tmpfs has no ZERO_RANGE, which is a hole followed by an allocation. */
  void allocate(int mode, Range range) {
    if ((mode & FALLOC_FL_ZERO_RANGE) != 0) {
      allocate(FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, range);
    }
    Data.fallocate(fd, mode & ~FALLOC_FL_ZERO_RANGE, range.offset(), range.length());
  }

  /** Sends a range of another file here, until it is complete or a call returns 0. */
  byte[] receive(int source, Range range) {
    Data.lseek(fd, 0, SEEK_SET);
    long sent = 0;
    long count;
    do {
      count = Data.sendfile(fd, source, range.offset() + sent, range.length() - sent);
      sent += count;
    } while (count > 0 && sent < range.length());
    return Data.pread(fd, sent, 0);
  }

  @Override
  public void close() {
    Descriptors.close(fd);
  }
}
