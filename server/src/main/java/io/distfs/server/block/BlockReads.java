package io.distfs.server.block;

import io.distfs.server.block.format.Crc;
import io.distfs.server.block.format.Geometry;
import io.distfs.server.block.format.SlotHeader;
import io.distfs.server.block.medium.DataRange;
import io.distfs.server.block.medium.ReadBatch;
import io.distfs.server.block.space.BlockIndex;
import io.distfs.server.block.space.BlockLocation;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Checksums;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.message.BlockRead;
import io.distfs.shared.runtime.Scheduler;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Reads and verifies blocks. Thread-safe.
 *
 * <p>A block is pinned before it is looked up a second time: a delete takes it out of the index
 * first and looks at the pins then, so either the delete sees the pin or the reader sees that the
 * block is gone. Ids are written once, so the same id at the same place is the same block.
 *
 * <p>Verified means: the header is that block's, the stored checksums are those the header sums up
 * (else they may be left from an earlier block at this place, and so may the data), and the data
 * matches them. For {@link RecentBlocks}, the first two are not checked again.
 */
final class BlockReads {
  private final BlockIndex index;
  private final BlockFiles files;
  private final RecentBlocks recent;
  private final BlockCounters counters;

  BlockReads(BlockIndex index, BlockFiles files, RecentBlocks recent, BlockCounters counters) {
    this.index = index;
    this.files = files;
    this.recent = recent;
    this.counters = counters;
  }

  /** Reads of the same blocks whose mismatches are not held against the disk. */
  BlockReads uncounted() {
    return new BlockReads(index, files, recent, new BlockCounters());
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

  /** A verified range; the caller closes it. */
  BlockData read(BlockId block, int offset, int length) {
    return followingMoves(block, held -> begin(held, offset, length, new ReadBatch()).get());
  }

  /** See {@link BlockStore#beginRead}. */
  Supplier<BlockData> begin(BlockRead range, ReadBatch batch) {
    return followingMoves(
        range.block(), held -> begin(held, range.offset(), range.length(), batch));
  }

  /** Takes over the pin, which lasts until the device has delivered the bytes. */
  private Supplier<BlockData> begin(Held held, int offset, int length, ReadBatch batch) {
    boolean begun = false;
    try {
      requireRange(held, offset, length);
      long began = Scheduler.current().nanos();
      RecentBlocks.Entry verified = verifiedTables(held);
      int first = offset / Geometry.CHECKSUM_UNIT_BYTES;
      int end = Geometry.checksumCount(offset + length);
      int[] covered = Arrays.copyOfRange(verified.checksums, first, end);
      int start = first * Geometry.CHECKSUM_UNIT_BYTES;
      int bytes = Math.min(held.length(), end * Geometry.CHECKSUM_UNIT_BYTES) - start;
      long at = held.file().geometry().dataOffset(held.unit()) + start;
      DataRange.Pending pending =
          held.file().medium().range(at, bytes, verified.countRead(bytes), batch);
      begun = true;
      return () -> {
        BlockData data = finish(held, start, covered, pending);
        counters.reads.recordSince(began);
        counters.bytesRead.add(length);
        return data;
      };
    } catch (InternalError e) {
      throw held.file().deviceFailed(held.file().geometry().slotOffset(held.unit()), e);
    } finally {
      if (!begun) {
        held.file().pins().unpin(held.unit());
      }
    }
  }

  private RecentBlocks.Entry verifiedTables(Held held) {
    RecentBlocks.Entry entry = recent.get(held.block());
    if (entry == null || !entry.replica.equals(held)) {
      int[] stored = held.file().checksums(held.unit(), held.length());
      requireSum(held, stored, header(held).checksum());
      entry = new RecentBlocks.Entry(held, stored);
      recent.add(entry);
    }
    return entry;
  }

  private BlockData finish(Held held, int start, int[] covered, DataRange.Pending pending) {
    try {
      BlockData data = new BlockData(start, pending.await(), Checksums.wrap(covered));
      try {
        requireMatch(held, start, covered, Crc.ofUnits(data.range().memory(), 0, data.length()));
      } catch (FsException e) {
        data.close();
        throw e;
      }
      return data;
    } catch (IOException e) {
      throw held.file().deviceFailed(held.file().geometry().dataOffset(held.unit()) + start, e);
    } finally {
      held.file().pins().unpin(held.unit());
    }
  }

  static void requireRange(Held held, int offset, int length) {
    if (offset < 0 || length < 1 || length > held.length() - offset) {
      throw new FsException(
          Errno.EINVAL,
          "block %s of %d bytes: range %d+%d"
              .formatted(held.block(), held.length(), offset, length));
    }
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
