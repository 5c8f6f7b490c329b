package io.distfs.benchmark.aged;

import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.BlockRow;
import io.distfs.server.block.format.Geometry;
import io.distfs.server.block.format.SlotCodec;
import io.distfs.server.block.format.SlotHeader;
import io.distfs.server.block.format.Superblock;
import io.distfs.server.block.format.SuperblockCodec;
import io.distfs.shared.checksum.Crc32c;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.id.BlockId;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Blocks of 3 to 4 KiB of zeros, in block files whose data area is a hole. They are intact, and
 * take 68 bytes of disk each. Without them a server would mark every row as lost. Confined to one
 * thread.
 */
final class SparseBlocks {
  private static final int UNIT_BYTES = Geometry.CHECKSUM_UNIT_BYTES;
  private static final int LENGTH_MIN = 3 << 10;
  private static final Geometry GEOMETRY = Geometry.of(256L << 20, UNIT_BYTES);

  private final SplittableRandom random = new SplittableRandom(2);
  private final ServerInfo server;

  // By the block's length.
  private final int[] unitChecksums = new int[UNIT_BYTES + 1];
  private final int[] blockChecksums = new int[UNIT_BYTES + 1];

  SparseBlocks(ServerInfo server) {
    this.server = server;
    Crc32c crc = new Crc32c();
    for (int length = LENGTH_MIN; length <= UNIT_BYTES; length++) {
      unitChecksums[length] = crc.of(ByteBuffer.allocate(length));
      blockChecksums[length] = crc.ofBlock(ByteBuffer.allocate(length));
    }
  }

  BlockInfo withId(long id) {
    int length = random.nextInt(LENGTH_MIN, UNIT_BYTES + 1);
    return new BlockInfo(new BlockId(id), length, blockChecksums[length], List.of(server.id()), 1);
  }

  /** Stores every block of the state, as a crashed server would leave them. */
  void write(StateFacts state, Path directory) throws IOException {
    Files.createDirectories(directory);
    List<BlockRow> rows = state.rowsAfter(new BlockId(0), GEOMETRY.unitCount());
    for (int number = 0; !rows.isEmpty(); number++) {
      Path path = directory.resolve("%08d.blk".formatted(number));
      try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
        file.write(tables(number, rows));
        file.setLength(GEOMETRY.fileBytes());
      }
      rows = state.rowsAfter(rows.getLast().block(), GEOMETRY.unitCount());
    }
  }

  private byte[] tables(int number, List<BlockRow> rows) {
    byte[] tables = new byte[(int) GEOMETRY.dataOffset()];
    MemorySegment memory = MemorySegment.ofArray(tables);
    ByteBuffer checksums = ByteBuffer.wrap(tables).order(ByteOrder.LITTLE_ENDIAN);
    SuperblockCodec.encode(memory, new Superblock(server.uuid(), number, GEOMETRY, 0));
    SlotCodec slots = new SlotCodec(server.uuid(), number);
    for (int unit = 0; unit < rows.size(); unit++) {
      BlockInfo block = rows.get(unit).info();
      long id = block.block().value();
      slots.encode(
          memory,
          GEOMETRY.slotOffset(unit),
          new SlotHeader(id, id, 0, 0, 0, block.length(), unit, block.checksum()));
      checksums.putInt((int) GEOMETRY.checksumOffset(unit), unitChecksums[block.length()]);
    }
    return tables;
  }
}
