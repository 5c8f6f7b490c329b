package io.distfs.server.block;

import io.distfs.server.block.format.Crc;
import io.distfs.server.block.format.Geometry;
import io.distfs.server.block.format.LittleEndian;
import io.distfs.server.block.format.SlotHeader;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Checksums;
import io.distfs.shared.id.BlockId;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads replicas from the device, since the page cache hides damage below it. Thread-safe. */
final class DeviceReads {
  private static final int UNIT = Geometry.CHECKSUM_UNIT_BYTES;
  private static final int CHUNK_BYTES = 256 << 10;
  private static final Logger LOG = LoggerFactory.getLogger(DeviceReads.class);

  private final BlockReads reads;

  DeviceReads(BlockReads reads) {
    this.reads = reads;
  }

  /** See {@link BlockStore#damageOnDisk}. */
  @Nullable FsException damage(BlockInfo row) {
    try {
      SlotHeader _ = reads.pinned(row.block(), held -> verify(held, row));
      return null;
    } catch (FsException e) {
      if (e.errno() != Errno.EIO) {
        throw e;
      }
      return e;
    }
  }

  private SlotHeader verify(BlockReads.Held held, BlockInfo row) {
    BlockFile file = held.file();
    Geometry geometry = file.geometry();
    SlotHeader slot = file.headerOnDisk(held.unit());
    if (slot == null
        || slot.block() != row.block().value()
        || slot.length() != row.length()
        || slot.checksum() != row.checksum()) {
      throw reads.damaged(
          held, geometry.slotOffset(held.unit()), "slot want %s have %s".formatted(row, slot));
    }
    int tableBytes = Geometry.checksumCount(held.length()) * Geometry.CHECKSUM_BYTES;
    int[] stored =
        file.readDirect(geometry.checksumOffset(held.unit()), tableBytes).toArray(LittleEndian.INT);
    reads.requireSum(held, stored, row.checksum());
    for (int at = 0; at < held.length(); at += CHUNK_BYTES) {
      int bytes = Math.min(CHUNK_BYTES, held.length() - at);
      int[] have =
          Crc.ofUnits(file.readDirect(geometry.dataOffset(held.unit()) + at, bytes), 0, bytes);
      reads.requireMatch(
          held, at, Arrays.copyOfRange(stored, at / UNIT, at / UNIT + have.length), have);
    }
    return slot;
  }

  /** See {@link BlockStore#salvage}. */
  RawReplica salvage(BlockId block, int offset, int length) {
    return reads.pinned(
        block,
        held -> {
          BlockReads.requireRange(held, offset, length);
          BlockFile file = held.file();
          int tableBytes = Geometry.checksumCount(held.length()) * Geometry.CHECKSUM_BYTES;
          MemorySegment table =
              readable(file, file.geometry().checksumOffset(held.unit()), tableBytes);
          MemorySegment data =
              readable(file, file.geometry().dataOffset(held.unit()) + offset, length);
          return new RawReplica(
              Checksums.wrap(table.toArray(LittleEndian.INT)), data.asByteBuffer());
        });
  }

  /** Bisects around bad sectors and leaves them zero, which the checksums then expose. */
  private static MemorySegment readable(BlockFile file, long offset, int bytes) {
    try {
      return file.readDirect(offset, bytes);
    } catch (FsException e) {
      LOG.debug("salvaging {} bytes: {}", bytes, e.detail());
      MemorySegment parts = MemorySegment.ofArray(new byte[bytes]);
      if (bytes > UNIT) {
        int half = Math.ceilDiv(bytes, UNIT) / 2 * UNIT;
        parts.copyFrom(readable(file, offset, half));
        parts.asSlice(half).copyFrom(readable(file, offset + half, bytes - half));
      }
      return parts;
    }
  }
}
