package io.distfs.server.block;

import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.id.BlockId;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Stored blocks as deletion and scrub use them, on one disk or on several. Thread-safe; calls may
 * block.
 */
public interface BlockStorage {
  /** Greater than the number of any block file. */
  int NO_FILE = Integer.MAX_VALUE;

  /** Whether the block is here and durable. */
  boolean contains(BlockId block);

  /** Deletes a block, and returns whether it was here. */
  boolean delete(BlockId block);

  /** Makes all deletions so far durable. */
  void sync();

  /**
   * The first IDs with {@code after < id <= last}, ascending. Blocks that come, go or move
   * meanwhile may be left out.
   */
  List<BlockId> blocksBetween(BlockId after, BlockId last, int countMax);

  /** Visits the blocks written since the last call; false if there were too many to keep all. */
  boolean takeArrivals(Consumer<BlockId> visitor);

  /** Space and number of blocks. */
  BlockUsage usage();

  /**
   * The first blocks from a position on, in disk order, and all that share the last one's position.
   */
  List<StoredBlock> blocksFrom(long position, int countMax);

  /**
   * Compares the block list of the file with this number to its slots. Returns the next number in
   * use, or {@link #NO_FILE}.
   *
   * @param findings takes what an administrator has to act on, on any thread
   */
  int verifyList(int file, Consumer<String> findings);

  /** Verifies a replica on the device; null if it is intact. ENOENT if it is not here. */
  @Nullable FsException damageOnDisk(BlockInfo row);

  /** As {@link #damageOnDisk}, but reports the damage and throws it (EIO). */
  default void verifyOnDisk(BlockInfo row) {
    FsException damage = damageOnDisk(row);
    if (damage != null) {
      reportDamage(row.block());
      throw damage;
    }
  }

  /** Stores a block durably in place of the replica that is here, if any. */
  void replace(BlockInfo row, ByteBuffer data);

  /** Reports a replica that is damaged or missing. */
  void reportDamage(BlockId block);
}
