package io.distfs.benchmark.apply;

import io.distfs.server.store.RocksDbMetaStore;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.fs.InlineSegment;
import io.distfs.shared.fs.Segment;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;

/**
 * The metadata of many files of one size, without their blocks. Names, times, checksums and inline
 * data are random, so that they compress no better than real ones. Confined to one thread.
 */
public final class StoredFiles {
  private static final int FILES_PER_DIRECTORY = 100;
  private static final int INLINE_BYTES_MAX = 64 << 10;
  private static final int BLOCK_BYTES = 4 << 20;

  private final SplittableRandom random = new SplittableRandom(1);
  private final AppliedLog log;

  /** In an empty store. */
  public StoredFiles(RocksDbMetaStore store) {
    this(new AppliedLog(store));
  }

  StoredFiles(AppliedLog log) {
    this.log = log;
  }

  /** Adds files of at most 1 GiB each. */
  public void add(int files, int fileBytes) {
    int blocksPerFile = fileBytes <= INLINE_BYTES_MAX ? 0 : Math.ceilDiv(fileBytes, BLOCK_BYTES);
    for (int made = 0; made < files; made += FILES_PER_DIRECTORY) {
      int count = Math.min(FILES_PER_DIRECTORY, files - made);
      InodeId directory = log.inode();
      log.apply(List.of(create(InodeId.ROOT, directory, FileType.DIRECTORY)));
      for (int i = 0; i < count; i++) {
        InodeId file = log.inode();
        log.apply(List.of(create(directory, file, FileType.REGULAR)));
        if (fileBytes > 0) {
          log.apply(
              List.of(
                  blocksPerFile == 0
                      ? inline(file, fileBytes)
                      : inBlocks(file, fileBytes, blocksPerFile)));
        }
      }
    }
  }

  Mutation create(InodeId parent, InodeId inode, FileType type) {
    FileName name = FileName.of(HexFormat.of().toHexDigits(random.nextLong()));
    return new Mutation.MakeNode(
        parent, name, inode, type.modeBits() | 0755, 0, ByteString.EMPTY, Credentials.ROOT, true);
  }

  private Mutation inline(InodeId file, int bytes) {
    byte[] data = new byte[bytes];
    random.nextBytes(data);
    return new Mutation.WriteData(
        file, List.of(new InlineSegment(0, ByteString.wrap(data))), List.of(), time());
  }

  private Mutation inBlocks(InodeId file, int bytes, int count) {
    long first = log.blocks(count);
    List<Segment> extents = new ArrayList<>();
    List<BlockInfo> blocks = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      BlockId block = new BlockId(first + i);
      int offset = i * BLOCK_BYTES;
      int length = Math.min(BLOCK_BYTES, bytes - offset);
      extents.add(new Extent(offset, length, block, 0));
      blocks.add(
          new BlockInfo(
              block, length, random.nextInt(), AppliedLog.SERVERS, AppliedLog.SERVERS.size()));
    }
    return new Mutation.WriteData(file, extents, blocks, time());
  }

  Timestamp time() {
    return new Timestamp(
        random.nextInt(1_600_000_000, 1_700_000_000), random.nextInt(1_000_000_000));
  }
}
