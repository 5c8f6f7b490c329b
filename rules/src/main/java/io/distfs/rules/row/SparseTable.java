package io.distfs.rules.row;

import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.id.BlockId;
import java.nio.ByteBuffer;

/**
 * The queue of blocks whose rewrite would free space, emptiest first, in {@link Table#REFERENCE}.
 * It follows from {@link BlockRecord#referencedBytes}, so it is valid once the {@link
 * ReferenceTable} is complete. Stateless.
 *
 * <pre>
 *  key: 2 | referenced tenths of the block u8 | block i64
 * </pre>
 */
public final class SparseTable {
  /** A block is queued while fewer tenths than this are referenced. */
  public static final int TENTHS = 9;

  public static final int TAG = 2;

  /** The default allocation unit of block files; here it is part of the format. */
  private static final int UNIT_BYTES = 4096;

  private SparseTable() {}

  public static boolean isSparse(BlockRecord block) {
    return block.referencedBytes() > 0 && tenths(block) < TENTHS && gainBytes(block) > 0;
  }

  /** How many whole tenths of a block are referenced. */
  public static int tenths(BlockRecord block) {
    long length = block.info().logicalLength();
    return (int) (10 * Math.min(length, block.referencedBytes()) / length);
  }

  /** About what the rewrite of a block frees, of one replica. */
  static long gainBytes(BlockRecord block) {
    BlockInfo info = block.info();
    long stored = Math.ceilDiv(block.referencedBytes() * info.length(), info.logicalLength());
    return UNIT_BYTES
        * (Math.ceilDiv(info.length(), UNIT_BYTES) - Math.ceilDiv(stored, UNIT_BYTES));
  }

  /** Queues a block if it is sparse. */
  public static void add(MetaTransaction transaction, BlockRecord block) {
    if (isSparse(block)) {
      transaction.put(Table.REFERENCE, key(block), NumberCodec.presence());
      SparseTotals.read(transaction).plus(block, 1).write(transaction);
    }
  }

  /** Undoes {@link #add}, before the row changes or goes. */
  public static void remove(MetaTransaction transaction, BlockRecord block) {
    if (isSparse(block)) {
      transaction.delete(Table.REFERENCE, key(block));
      SparseTotals.read(transaction).plus(block, -1).write(transaction);
    }
  }

  public static byte[] key(BlockRecord block) {
    return key(tenths(block), block.info().block().value());
  }

  public static byte[] key(int tenths, long block) {
    return ByteBuffer.allocate(2 + Long.BYTES)
        .put((byte) TAG)
        .put((byte) tenths)
        .putLong(block)
        .array();
  }

  public static BlockId block(byte[] key) {
    return new BlockId(Keys.numberAt(key, 2));
  }
}
