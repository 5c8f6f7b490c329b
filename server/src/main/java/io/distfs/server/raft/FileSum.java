package io.distfs.server.raft;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.zip.CRC32C;

/**
 * Size and CRC32C of a file, as a snapshot lists them: {@code "17042 c0ffee01"}. Immutable.
 *
 * @param crc the checksum's 32 bits
 */
record FileSum(long bytes, int crc) {
  private static final int BUFFER_BYTES = 1 << 20;

  /** Reads the whole file. */
  static FileSum of(Path file) throws IOException {
    CRC32C crc = new CRC32C();
    long bytes = 0;
    ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
      while (channel.read(buffer) >= 0) {
        buffer.flip();
        bytes += buffer.remaining();
        crc.update(buffer);
        buffer.clear();
      }
    }
    return new FileSum(bytes, (int) crc.getValue());
  }

  /** The size in a listed sum; 0 if it has none. */
  static long bytesIn(String listed) {
    String size = listed.substring(0, Math.max(0, listed.indexOf(' ')));
    return size.matches("\\d{1,18}") ? Long.parseLong(size) : 0;
  }

  @Override
  public String toString() {
    return "%d %08x".formatted(bytes, crc);
  }
}
