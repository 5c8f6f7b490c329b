package io.distfs.client.block;

import io.distfs.shared.transport.Payload;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;

/**
 * Verified bytes of a block. The receiver closes it.
 *
 * @param offset of the first byte within the block, a multiple of 4096
 */
public record BlockRange(int offset, Payload payload) implements AutoCloseable {
  /** Takes over ranges that follow each other without a gap. */
  static BlockRange join(List<BlockRange> ranges) {
    ByteBuffer[] views =
        ranges.stream()
            .flatMap(range -> Stream.of(range.payload.views()))
            .toArray(ByteBuffer[]::new);
    return new BlockRange(
        ranges.getFirst().offset, Payload.of(() -> ranges.forEach(BlockRange::close), views));
  }

  /** Copies from a place in the block on what it has and the destination takes. */
  public int copy(int at, ByteBuffer destination) {
    int skip = at - offset;
    int length = Math.max(0, Math.min(payload.bytes() - skip, destination.remaining()));
    for (ByteBuffer part : BlockBuffers.slice(payload.views(), skip, length)) {
      destination.put(part);
    }
    return length;
  }

  @Override
  public void close() {
    payload.close();
  }
}
