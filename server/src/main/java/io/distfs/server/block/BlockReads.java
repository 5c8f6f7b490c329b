package io.distfs.server.block;

import io.distfs.server.block.format.Crc;
import io.distfs.server.block.format.Geometry;
import io.distfs.server.block.format.SlotHeader;
import io.distfs.server.block.medium.DataRange;
import io.distfs.server.block.space.BlockIndex;
import io.distfs.server.block.space.BlockLocation;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Checksums;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.runtime.Scheduler;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Reads and verifies blocks. Thread-safe.
 *
 * <p>A block is pinned before it is looked up a second time: a delete takes it out of the index
 * first and looks at the pins then, so either the delete sees the pin or the reader sees that the
 * block is gone. Ids are written once, so the same id at the same place is the same block.
 *
 * <p>Verified means: the header is that block's, the stored checksums are those the header sums up
 * (else they may be left from an earlier block at this place, and so may the data), and the data
 * matches them.
 */
final class BlockReads {
  private final BlockIndex index;
  private final BlockFiles files;
  private final BlockCounters counters;

  BlockReads(BlockIndex index, BlockFiles files, BlockCounters counters) {
    this.index = index;
    this.files = files;
    this.counters = counters;
  }

  /** Reads of the same blocks whose mismatches are not held against the disk. */
  BlockReads uncounted() {
    return new BlockReads(index, files, new BlockCounters());
  }

  /** A block held still. */
  record Held(BlockId block, BlockFile file, int unit, int length) {}

  /** Runs a reading of a block, pinned meanwhile, without looking at its slot. */
  <T> T pinned(BlockId block, Function<Held, T> reading) {
    return followingMoves(
        block,
        held -> {
          try {
            return reading.apply(held);
          } catch (InternalError e) {
            throw held.file().deviceFailed(held.file().geometry().slotOffset(held.unit()), e);
          } finally {
            held.file().pins().unpin(held.unit());
          }
        });
  }

  /**
   * Hands a pin to the reading, and starts over if {@link #damaged} finds that the replica has left
   * that place. Each round takes another rewrite. A limit would report a stored block as absent.
   */
  private <T> T followingMoves(BlockId block, Function<Held, T> reading) {
    while (true) {
      Held held = pin(block);
      try {
        return reading.apply(held);
      } catch (FsException e) {
        if (e.errno() != Errno.ENOENT) {
          throw e;
        }
      }
    }
  }

  /** Runs a reading of a block, pinned meanwhile. */
  <T> T withBlock(BlockId block, BiFunction<Held, SlotHeader, T> reading) {
    return pinned(block, held -> reading.apply(held, header(held)));
  }

  /** Where a block lies, with the checksums its header sums up. EOPNOTSUPP: in no file. */
  BlockPlace place(BlockId block) {
    return withBlock(
        block,
        (held, header) -> {
          int[] stored = held.file().checksums(held.unit(), held.length());
          requireSum(held, stored, header.checksum());
          Path path = held.file().path();
          if (path == null) {
            throw new FsException(Errno.EOPNOTSUPP, "block " + block + " lies in no file");
          }
          long offset = held.file().geometry().dataOffset(held.unit());
          return new BlockPlace(path, offset, Checksums.wrap(stored));
        });
  }

  /** A pinned range; the caller closes it. */
  PinnedBlock read(BlockId block, int offset, int length, boolean verified) {
    return followingMoves(block, held -> readOnce(held, offset, length, verified));
  }

  static void requireRange(Held held, int offset, int length) {
    if (offset < 0 || length < 1 || length > held.length() - offset) {
      throw new FsException(
          Errno.EINVAL,
          "block %s of %d bytes: range %d+%d"
              .formatted(held.block(), held.length(), offset, length));
    }
  }

  private PinnedBlock readOnce(Held held, int offset, int length, boolean verified) {
    boolean kept = false;
    try {
      requireRange(held, offset, length);
      long began = Scheduler.current().nanos();
      PinnedBlock pinned = slice(held, offset, length, verified);
      counters.reads.recordSince(began);
      counters.bytesRead.add(length);
      kept = true;
      return pinned;
    } catch (InternalError e) {
      throw held.file().deviceFailed(held.file().geometry().dataOffset(held.unit()), e);
    } finally {
      if (!kept) {
        held.file().pins().unpin(held.unit());
      }
    }
  }

  private PinnedBlock slice(Held held, int offset, int length, boolean verified) {
    int first = offset / Geometry.CHECKSUM_UNIT_BYTES;
    int start = first * Geometry.CHECKSUM_UNIT_BYTES;
    int count = Geometry.checksumCount(offset + length - start);
    int end = Math.min(held.length(), start + count * Geometry.CHECKSUM_UNIT_BYTES);
    BlockFile file = held.file();
    int[] stored = file.checksums(held.unit(), held.length());
    int[] covered = Arrays.copyOfRange(stored, first, first + count);
    long at = file.geometry().dataOffset(held.unit()) + start;
    if (verified) {
      requireSum(held, stored, header(held).checksum());
    }
    // Loaded before anything touches it: a SIGBUS inside the CRC intrinsic would end the process.
    DataRange range = file.range(at, end - start, verified);
    boolean kept = false;
    try {
      if (verified) {
        requireMatch(held, start, covered, Crc.ofUnits(range.memory(), 0, end - start));
      }
      kept = true;
    } finally {
      if (!kept) {
        range.close();
      }
    }
    int unit = held.unit();
    Runnable release =
        () -> {
          range.close();
          file.pins().unpin(unit);
        };
    return new PinnedBlock(held.block(), start, range.memory(), Checksums.wrap(covered), release);
  }

  private Held pin(BlockId block) {
    while (true) {
      long location = index.get(block.value());
      if (location == BlockLocation.NONE) {
        throw absent(block);
      }
      BlockFile file = files.find(BlockLocation.file(location));
      int unit = BlockLocation.unit(location);
      if (file != null) {
        file.pins().pin(unit);
        if (index.get(block.value()) == location) {
          return new Held(block, file, unit, BlockLocation.length(location));
        }
        file.pins().unpin(unit);
      } else if (index.get(block.value()) == location) { // else it has left, and then its file
        throw new FsException(Errno.EIO, "block " + block + " is listed in a removed block file");
      }
    }
  }

  private static FsException absent(BlockId block) {
    return new FsException(Errno.ENOENT, "block " + block + " is not here");
  }

  private SlotHeader header(Held held) {
    SlotHeader header = held.file().header(held.unit());
    if (header == null
        || header.block() != held.block().value()
        || header.length() != held.length()) {
      throw damaged(
          held,
          held.file().geometry().slotOffset(held.unit()),
          "slot want block %s of %d bytes have %s".formatted(held.block(), held.length(), header));
    }
    return header;
  }

  void requireSum(Held held, int[] stored, int want) {
    int have = Crc.ofChecksums(stored);
    if (have != want) {
      throw damaged(
          held,
          held.file().geometry().checksumOffset(held.unit()),
          "checksum of checksums want %08x have %08x".formatted(want, have));
    }
  }

  void requireMatch(Held held, int start, int[] want, int[] have) {
    int wrong = Arrays.mismatch(want, have);
    if (wrong >= 0) {
      int inBlock = start + wrong * Geometry.CHECKSUM_UNIT_BYTES;
      throw damaged(
          held,
          held.file().geometry().dataOffset(held.unit()) + inBlock,
          "block offset %d crc32c want %08x have %08x"
              .formatted(inBlock, want[wrong], have[wrong]));
    }
  }

  FsException damaged(Held held, long offset, String what) {
    long location = BlockLocation.of(held.file().number(), held.unit(), held.length());
    if (index.get(held.block().value()) != location) {
      return absent(held.block()); // deleted or rewritten under our eyes: its slot is cleared
    }
    counters.checksumMismatches.increment();
    return new FsException(
        Errno.EIO,
        "%s: block %s damaged at file offset %d: %s"
            .formatted(held.file().name(), held.block(), offset, what));
  }
}
