package io.distfs.client.backup;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** An unlinked temporary file, for what grows with the size of a backup. Not thread-safe. */
final class ScratchFile implements AutoCloseable {
  /** Not /tmp, which is often in memory. */
  private static final Path DIRECTORY = Path.of(System.getenv().getOrDefault("TMPDIR", "/var/tmp"));

  private final FileChannel channel;

  ScratchFile() {
    try { // on Linux the option unlinks it at once
      channel =
          FileChannel.open(
              Files.createTempFile(DIRECTORY, "distfs-backup", null),
              StandardOpenOption.READ,
              StandardOpenOption.WRITE,
              StandardOpenOption.DELETE_ON_CLOSE);
    } catch (IOException e) {
      throw failure(e);
    }
  }

  /** What was never written reads as zeros. */
  ByteBuffer read(long position, int length) {
    ByteBuffer bytes = ByteBuffer.allocate(length);
    try {
      int count = 0;
      while (count >= 0 && bytes.hasRemaining()) {
        count = channel.read(bytes, position + bytes.position());
      }
      return bytes.clear();
    } catch (IOException e) {
      throw failure(e);
    }
  }

  void write(long position, ByteBuffer bytes) {
    try {
      for (long at = position; bytes.hasRemaining(); ) {
        at += channel.write(bytes, at);
      }
    } catch (IOException e) {
      throw failure(e);
    }
  }

  @Override
  public void close() {
    try {
      channel.close();
    } catch (IOException e) {
      throw failure(e);
    }
  }

  private static FsException failure(IOException cause) {
    return new FsException(
        Errno.EIO,
        "cannot use a temporary file in %s: %s; set TMPDIR to another directory"
            .formatted(DIRECTORY, Reasons.of(cause)),
        cause);
  }
}
