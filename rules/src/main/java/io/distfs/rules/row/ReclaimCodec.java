package io.distfs.rules.row;

import io.distfs.shared.id.BlockId;

/**
 * Values of {@link Table#RECLAIM}: the block, and one more byte if compaction freed it. Stateless.
 */
public final class ReclaimCodec {
  private static final int VERSION = 1;
  private static final int REPACKED = 1;

  private ReclaimCodec() {}

  public static byte[] encode(BlockId block, boolean repacked) {
    ValueWriter out = new ValueWriter(VERSION, Long.BYTES + (repacked ? 1 : 0)).i64(block.value());
    return (repacked ? out.u8(REPACKED) : out).toBytes();
  }

  public static Reclaim decode(long sequence, byte[] value) {
    ValueReader in = new ValueReader("reclaim record", VERSION, value);
    BlockId block = new BlockId(in.i64());
    boolean repacked = in.hasMore();
    if (repacked && in.u8() != REPACKED) {
      throw new CorruptStateException("reclaim record " + sequence + " with unknown flags");
    }
    in.end();
    return new Reclaim(sequence, block, repacked);
  }
}
