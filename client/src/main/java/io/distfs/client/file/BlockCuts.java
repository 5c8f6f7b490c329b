package io.distfs.client.file;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Extent;

/**
 * Stores bytes as few blocks; as smaller ones if the servers have free space, but not in one run.
 */
final class BlockCuts {
  private BlockCuts() {}

  /** Uploads some of the bytes as one block. */
  @FunctionalInterface
  interface Upload {
    BlockInfo store(int from, int length);
  }

  static void store(int from, int to, Upload upload) {
    int at = from;
    int most = Extent.BLOCK_BYTES_MAX;
    while (at < to) {
      int length = Math.min(most, to - at);
      try {
        BlockInfo block = upload.store(at, length);
        at += length;
        if (block.servers().size() < block.replicasWanted()) {
          most = Extent.BLOCK_BYTES_MAX; // a full server is left out now: the others may have space
        }
      } catch (FsException e) {
        if (e.errno() != Errno.ENOSPC || length <= BlockInfo.CHECKSUM_UNIT_BYTES) {
          throw e;
        }
        most = half(length);
      }
    }
  }

  /** Of whole units, so that no server rounds up what is cut. */
  private static int half(int length) {
    return Math.ceilDiv(length / 2, BlockInfo.CHECKSUM_UNIT_BYTES) * BlockInfo.CHECKSUM_UNIT_BYTES;
  }
}
