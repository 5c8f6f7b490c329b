package io.distfs.client.block;

import io.distfs.client.clock.Deadline;
import io.distfs.client.meta.SliceBlocks;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Location;
import io.distfs.shared.fs.Stripe;
import io.distfs.shared.transport.Payload;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads an erasure-coded block from its data shards, and through a gateway what those do not give.
 * Thread-safe.
 */
record CodedReader(BlockReader reader) {
  /** As {@link BlockReader#readAndWait}. */
  BlockRange read(BlockSlice slice, Stripe stripe, Deadline deadline) {
    List<BlockRange> ranges = new ArrayList<>();
    try {
      for (Stripe.Part part : stripe.parts(slice.offset(), slice.length())) {
        BlockRange direct =
            stripe.members().get(part.index()).isBad()
                ? null
                : reader.tryShard(sliceOf(slice, stripe, part), deadline);
        int start = part.index() * stripe.shardBytes();
        ranges.add(
            direct != null
                ? inParent(slice.block(), start, direct)
                : reader.readAndWait(
                    new BlockSlice(slice.block(), start + part.offset(), part.length()), deadline));
      }
    } catch (RuntimeException e) {
      ranges.forEach(BlockRange::close);
      throw e;
    }
    return BlockRange.join(ranges);
  }

  /** The slice as a server stores it; null if no single one does. */
  static @Nullable BlockSlice onServer(BlockSlice slice) {
    Stripe stripe = stripeOf(slice.block());
    if (stripe != null) {
      List<Stripe.Part> parts = stripe.parts(slice.offset(), slice.length());
      return parts.size() == 1 ? sliceOf(slice, stripe, parts.getFirst()) : null;
    }
    return slice.block().location().isMoved() ? null : slice;
  }

  /** Takes over the bytes of {@link #onServer}, and gives them as those of the slice's block. */
  static BlockRange fromServer(BlockSlice slice, BlockRange read) {
    Stripe stripe = stripeOf(slice.block());
    return stripe != null
        ? inParent(slice.block(), slice.offset() - slice.offset() % stripe.shardBytes(), read)
        : read;
  }

  /** The blocks that a reader of these asks servers for. */
  static List<BlockInfo> onServers(List<BlockInfo> blocks) {
    List<BlockInfo> stored = new ArrayList<>(blocks.size());
    for (BlockInfo block : blocks) {
      Stripe stripe = stripeOf(block);
      if (stripe != null) {
        stored.addAll(stripe.shards().subList(0, stripe.code().data()));
      } else if (!block.location().isMoved() && !SliceBlocks.isSlice(block)) {
        stored.add(block);
      }
    }
    return stored;
  }

  /** The shards to read a block from; null if it has none, or its ticket does not cover them. */
  static @Nullable Stripe stripeOf(BlockInfo block) {
    return block.location() instanceof Location.Coded(Stripe stripe) && !SliceBlocks.isSlice(block)
        ? stripe
        : null;
  }

  private static BlockSlice sliceOf(BlockSlice parent, Stripe stripe, Stripe.Part part) {
    return new BlockSlice(
        stripe.shard(part.index()).withTicket(parent.block().ticket()),
        part.offset(),
        part.length());
  }

  /** Cuts off the padding. */
  private static BlockRange inParent(BlockInfo parent, int shardStart, BlockRange ofShard) {
    int offset = shardStart + ofShard.offset();
    int length = Math.min(ofShard.payload().bytes(), parent.length() - offset);
    return new BlockRange(
        offset,
        Payload.of(ofShard::close, BlockBuffers.slice(ofShard.payload().views(), 0, length)));
  }
}
