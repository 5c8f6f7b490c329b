package io.distfs.mount.assembly;

import io.distfs.mount.config.MountKeys;
import io.distfs.shared.config.Config;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.sizing.Hardware;

/**
 * The memory a mount takes outside its heap: block cache, write buffer, and what is on its way over
 * the network (with an embedded server, on both ends). All of it counts against {@code
 * -XX:MaxDirectMemorySize}; a cache that grew past that would fail in the middle of a read, so a
 * configuration that does not fit is refused at the start. The launcher derives a limit that fits,
 * unless the user gives one. Stateless.
 */
final class DirectMemory {
  /**
   * Readahead of 8 MiB for some files, sixteen block pieces and replies in flight on each side, and
   * what pooled buffers waste. What is read out of a local server's files takes its buffers from
   * here as well: it does not pass over the network.
   */
  static final long NETWORK_BYTES = 192L << 20;

  private static final long MEBIBYTE = 1L << 20;

  private DirectMemory() {}

  /** EINVAL, with the sum and what to change, if the configuration does not fit. */
  static void requireRoomFor(Config config) {
    long wanted =
        config.get(MountKeys.BLOCK_CACHE) + config.get(MountKeys.WRITE_BUFFER) + NETWORK_BYTES;
    long limit = Hardware.directBytesMax();
    if (wanted > limit) {
      throw new FsException(
          Errno.EINVAL,
          "block-cache, write-buffer and "
              + NETWORK_BYTES / MEBIBYTE
              + " MiB of network buffers total "
              + wanted / MEBIBYTE
              + " MiB, more than the "
              + limit / MEBIBYTE
              + " MiB off-heap limit; lower them, or set"
              + " DISTFS_JAVA_OPTS=-XX:MaxDirectMemorySize="
              + wanted / MEBIBYTE
              + "m");
    }
  }
}
