package io.distfs.server.access;

import io.distfs.shared.compress.FrameRange;
import io.distfs.shared.fs.BlockEncoding;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.fs.Location;
import io.distfs.shared.fs.Stripe;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.wire.BlockInfoCodec;
import io.distfs.shared.wire.IdCodec;
import io.distfs.shared.wire.WireReader;
import io.distfs.shared.wire.WireWriter;

/**
 * What a scoped key may read of the blocks. A block can hold bytes of other trees: in a pack,
 * beside a cloned range, or beyond a truncation. Blocks never change, so a ticket needs no expiry,
 * and a server needs no row to serve it. Clients treat it as opaque bytes. Immutable.
 *
 * <pre>
 *  1 | block | first i64 | count i32                                    | signature
 *  2 | block | offset i32 | length i32 | stored offset i32 | encoding   | signature
 * </pre>
 */
sealed interface Ticket {
  int WHOLE = 1;
  int SLICE = 2;

  /** The stored bytes of a block, and of a range of further ones: its shards, or a grant. */
  record Whole(BlockId block, long first, int count) implements Ticket {
    boolean covers(BlockId wanted) {
      return wanted.equals(block) || (wanted.value() >= first && wanted.value() - first < count);
    }
  }

  /**
   * The data of one extent.
   *
   * @param offset of its first byte in the block, or in the data of {@code frames}
   * @param storedOffset where {@code frames} begin in the block; 0 without compression
   * @param frames the encoding of only those frames that hold it
   */
  record Slice(BlockId block, int offset, int length, int storedOffset, BlockEncoding frames)
      implements Ticket {}

  static Ticket of(Extent extent, BlockInfo block) {
    if (block.isCoveredBy(extent)) {
      return block.location() instanceof Location.Coded(Stripe stripe)
          ? new Whole(block.block(), stripe.first().value(), stripe.members().size())
          : new Whole(block.block(), 0, 0);
    }
    if (!block.encoding().isCompressed()) {
      return new Slice(
          block.block(), extent.blockOffset(), extent.length(), 0, BlockEncoding.PLAIN);
    }
    FrameRange frames = FrameRange.covering(block, extent.blockOffset(), extent.length());
    return new Slice(
        block.block(),
        extent.blockOffset() - frames.logicalOffset(),
        extent.length(),
        frames.storedOffset(),
        frames.alone());
  }

  default void write(WireWriter out) {
    switch (this) {
      case Whole whole -> {
        out.u8(WHOLE);
        IdCodec.write(out, whole.block);
        out.i64(whole.first);
        out.i32(whole.count);
      }
      case Slice slice -> {
        out.u8(SLICE);
        IdCodec.write(out, slice.block);
        out.i32(slice.offset);
        out.i32(slice.length);
        out.i32(slice.storedOffset);
        BlockInfoCodec.writeEncoding(out, slice.frames);
      }
    }
  }

  static Ticket read(WireReader in) {
    int tag = in.u8();
    return switch (tag) {
      case WHOLE -> new Whole(IdCodec.readBlock(in), in.i64(), in.i32());
      case SLICE ->
          new Slice(
              IdCodec.readBlock(in), in.i32(), in.i32(), in.i32(), BlockInfoCodec.readEncoding(in));
      default -> throw in.unknown("ticket", tag);
    };
  }
}
