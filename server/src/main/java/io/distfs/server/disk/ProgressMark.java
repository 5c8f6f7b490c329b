package io.distfs.server.disk;

import io.distfs.shared.file.DurableFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How far the metadata had got when a disk was last used. The file is overwritten in place, within
 * one sector, so that a full disk can record it too. Layout: {@code docs/internals/disk.md}.
 *
 * @param server the UUID of the data directory
 * @param run the run of the server that wrote it
 * @param index a log entry that the server had applied and fsynced
 * @param nextBlock the first block ID that had not been granted
 */
record ProgressMark(
    UUID server, RunHistory.RunId run, long index, long nextBlock, long timeMillis) {
  private static final Logger LOG = LoggerFactory.getLogger(ProgressMark.class);
  private static final long MAGIC = 0x4d50534654534944L; // "DISTFSPM"
  private static final int VERSION = 1;
  private static final int BYTES = 72;
  private static final int CRC_OFFSET = BYTES - Integer.BYTES;

  /** Beside the block files, because their directory may be a mount point or a link. */
  static Path file(Path blocks) {
    return blocks.resolve("PROGRESS");
  }

  /** Null if there is none. A torn or damaged mark is no evidence, and counts as none. */
  static @Nullable ProgressMark read(Path blocks) throws IOException {
    try (InputStream in = Files.newInputStream(file(blocks))) {
      ProgressMark mark = decode(in.readNBytes(BYTES));
      if (mark == null) {
        LOG.warn("{} is damaged, and will be written again", file(blocks));
      }
      return mark;
    } catch (NoSuchFileException _) {
      return null;
    }
  }

  void write(Path blocks) throws IOException {
    boolean isNew = Files.notExists(file(blocks));
    try (RandomAccessFile out = new RandomAccessFile(file(blocks).toFile(), "rw")) {
      out.write(encode());
      out.getFD().sync();
    }
    if (isNew) {
      DurableFile.force(blocks);
    }
  }

  byte[] encode() {
    ByteBuffer out = ByteBuffer.allocate(BYTES).order(ByteOrder.LITTLE_ENDIAN);
    out.putLong(MAGIC).putInt(VERSION);
    out.putLong(server.getMostSignificantBits()).putLong(server.getLeastSignificantBits());
    out.putLong(run.number()).putLong(run.nonce());
    out.putLong(index).putLong(nextBlock).putLong(timeMillis);
    return out.putInt(crc(out.array())).array();
  }

  static @Nullable ProgressMark decode(byte[] bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    if (bytes.length != BYTES
        || in.getLong() != MAGIC
        || in.getInt() != VERSION
        || in.getInt(CRC_OFFSET) != crc(bytes)) {
      return null;
    }
    return new ProgressMark(
        new UUID(in.getLong(), in.getLong()),
        new RunHistory.RunId(in.getLong(), in.getLong()),
        in.getLong(),
        in.getLong(),
        in.getLong());
  }

  private static int crc(byte[] bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, CRC_OFFSET);
    return (int) crc.getValue();
  }
}
