package io.distfs.client.block;

import io.distfs.client.clock.Deadline;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Location;
import io.distfs.shared.fs.Stripe;
import io.distfs.shared.transport.Payload;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads an erasure-coded block from its data shards, and through a gateway what those do not give.
 * Thread-safe.
 */
record CodedReader(BlockReader reader) {
  /** As {@link BlockReader#read}. */
  BlockRange read(BlockSlice slice, Stripe stripe, Deadline deadline) {
    List<BlockRange> ranges = new ArrayList<>();
    try {
      for (Stripe.Part part : stripe.parts(slice.offset(), slice.length())) {
        BlockRange direct =
            stripe.members().get(part.index()).isBad()
                ? null
                : reader.tryShard(sliceOf(stripe, part), deadline);
        int start = part.index() * stripe.shardBytes();
        ranges.add(
            direct != null
                ? inParent(slice.block(), start, direct)
                : reader.read(slice.block(), start + part.offset(), part.length(), deadline));
      }
    } catch (RuntimeException e) {
      ranges.forEach(BlockRange::close);
      throw e;
    }
    ByteBuffer[] views =
        ranges.stream()
            .flatMap(range -> Stream.of(range.payload().views()))
            .toArray(ByteBuffer[]::new);
    return new BlockRange(
        ranges.getFirst().offset(), Payload.of(() -> ranges.forEach(BlockRange::close), views));
  }

  /** The slice as a server stores it; null if no single one does. */
  static @Nullable BlockSlice onServer(BlockSlice slice) {
    if (slice.block().location() instanceof Location.Coded(Stripe stripe)) {
      List<Stripe.Part> parts = stripe.parts(slice.offset(), slice.length());
      return parts.size() == 1 ? sliceOf(stripe, parts.getFirst()) : null;
    }
    return slice.block().location().isMoved() ? null : slice;
  }

  /** Takes over the bytes of {@link #onServer}, and gives them as those of the slice's block. */
  static BlockRange fromServer(BlockSlice slice, BlockRange read) {
    return slice.block().location() instanceof Location.Coded(Stripe stripe)
        ? inParent(slice.block(), slice.offset() - slice.offset() % stripe.shardBytes(), read)
        : read;
  }

  /** The blocks that a reader of these asks servers for. */
  static List<BlockInfo> onServers(List<BlockInfo> blocks) {
    List<BlockInfo> stored = new ArrayList<>(blocks.size());
    for (BlockInfo block : blocks) {
      if (block.location() instanceof Location.Coded(Stripe stripe)) {
        stored.addAll(stripe.shards().subList(0, stripe.code().data()));
      } else if (!block.location().isMoved()) {
        stored.add(block);
      }
    }
    return stored;
  }

  private static BlockSlice sliceOf(Stripe stripe, Stripe.Part part) {
    return new BlockSlice(stripe.shard(part.index()), part.offset(), part.length());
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
