package io.distfs.shared.fs;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * Identifies what ranges of a file hold without reading a block, which works because blocks never
 * change. It does not depend on where a run of bytes is split into segments. Part of the rules of
 * the state machine. Confined to one thread.
 */
public final class SegmentDigest {
  /** Stands for the block of inline data. Block IDs begin at 1. */
  private static final long INLINE = 0;

  private final MessageDigest sha256;
  private final ByteBuffer numbers = ByteBuffer.allocate(4 * Long.BYTES);
  private long end = -1;
  private long block;
  private long shift;

  public SegmentDigest() {
    try {
      sha256 = MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform has SHA-256", e);
    }
  }

  /** Adds the part of a segment in {@code from <= x < to}. Offsets must ascend. */
  public void add(Segment segment, long from, long to) {
    long start = Math.max(from, segment.offset());
    long stop = Math.min(to, segment.end());
    if (start >= stop) {
      return;
    }
    switch (segment) {
      case Extent extent ->
          continueRun(start, extent.block().value(), extent.blockOffset() - extent.offset());
      case InlineSegment inline -> {
        continueRun(start, INLINE, 0);
        int skipped = (int) (start - inline.offset());
        sha256.update(inline.data().asBuffer().slice(skipped, (int) (stop - start)));
      }
    }
    end = stop;
  }

  /** Ends the digest. */
  public long value() {
    continueRun(Long.MIN_VALUE, INLINE, 0);
    return ByteBuffer.wrap(sha256.digest()).getLong();
  }

  private void continueRun(long start, long nextBlock, long nextShift) {
    if (start != end || nextBlock != block || nextShift != shift) {
      block = nextBlock;
      shift = nextShift;
      sha256.update(
          numbers.clear().putLong(end).putLong(start).putLong(block).putLong(shift).flip());
    }
  }
}
