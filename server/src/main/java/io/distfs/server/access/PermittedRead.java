package io.distfs.server.access;

import io.distfs.shared.checksum.Crc32c;
import io.distfs.shared.compress.FrameRange;
import io.distfs.shared.fs.BlockEncoding;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Checksums;
import io.distfs.shared.message.BlockRead;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A range that a ticket covers: the stored bytes that it takes, and how its response is made of
 * them. For a slice, the range is widened to whole units of the slice, as that of a block would be.
 * Immutable.
 *
 * @param slice null if the stored bytes are the response
 * @param from the first byte of the response in the slice, and {@code to} the one behind its last
 */
record PermittedRead(BlockRead stored, Ticket.@Nullable Slice slice, int from, int to) {
  private static final int UNIT = BlockInfo.CHECKSUM_UNIT_BYTES;

  /** A response, whose bytes may be views of the stored ones. */
  record Bytes(BlockRead.Reply header, List<ByteBuffer> views) {
    int length() {
      return views.stream().mapToInt(ByteBuffer::remaining).sum();
    }
  }

  /** Null if the ticket does not cover the range. */
  static @Nullable PermittedRead of(BlockRead wanted, Ticket ticket) {
    return switch (ticket) {
      case Ticket.Whole whole ->
          whole.covers(wanted.block())
              ? new PermittedRead(
                  new BlockRead(wanted.block(), wanted.offset(), wanted.length()),
                  null,
                  0,
                  wanted.length())
              : null;
      case Ticket.Slice slice ->
          wanted.offset() + wanted.length() <= slice.length() ? of(wanted, slice) : null;
    };
  }

  private static PermittedRead of(BlockRead wanted, Ticket.Slice slice) {
    int from = wanted.offset() / UNIT * UNIT;
    int to = Math.min(slice.length(), Math.ceilDiv(wanted.offset() + wanted.length(), UNIT) * UNIT);
    if (!slice.frames().isCompressed()) {
      return new PermittedRead(
          new BlockRead(slice.block(), slice.offset() + from, to - from), slice, from, to);
    }
    FrameRange frames = frames(slice, from, to);
    return new PermittedRead(
        new BlockRead(
            slice.block(), slice.storedOffset() + frames.storedOffset(), frames.storedLength()),
        slice,
        from,
        to);
  }

  private static FrameRange frames(Ticket.Slice slice, int from, int to) {
    return FrameRange.covering(slice.block(), slice.frames(), slice.offset() + from, to - from);
  }

  private boolean decodes() {
    return slice != null && slice.frames().isCompressed();
  }

  /** About the length of the response. */
  int length() {
    return to - from;
  }

  /**
   * The data of the frames in the stored bytes, if it {@link #decodes}. EIO if they are damaged.
   */
  List<ByteBuffer> decode(Bytes read) {
    Ticket.Slice own = Objects.requireNonNull(slice);
    return List.of(
        frames(own, from, to)
            .decode(
                read.header.offset() - own.storedOffset(), read.views.toArray(ByteBuffer[]::new)));
  }

  /**
   * The response, from the verified bytes that the read of {@link #stored} gave.
   *
   * @param decoded gives {@link #decode} of them, which neighbours in a pack can share
   */
  Bytes respond(Bytes read, Supplier<List<ByteBuffer>> decoded) {
    if (slice == null) {
      return read;
    }
    int start = slice.offset() + from;
    if (decodes()) {
      // Copied, or a small file would keep its whole frame on the heap.
      ByteBuffer copy = ByteBuffer.allocate(length());
      cut(decoded.get(), start % BlockEncoding.FRAME_BYTES, length()).forEach(copy::put);
      return withChecksums(List.of(copy.flip()));
    }
    return read.header.offset() == start && read.length() == length()
        ? new Bytes(new BlockRead.Reply(from, read.header.checksums()), read.views)
        : withChecksums(cut(read.views, start - read.header.offset(), length()));
  }

  private Bytes withChecksums(List<ByteBuffer> views) {
    int[] units = new Crc32c().units(views.toArray(ByteBuffer[]::new));
    return new Bytes(new BlockRead.Reply(from, Checksums.wrap(units)), views);
  }

  /** Views of a range of consecutive buffers. */
  static List<ByteBuffer> cut(List<ByteBuffer> views, int offset, int length) {
    List<ByteBuffer> parts = new ArrayList<>();
    int begin = 0;
    for (ByteBuffer view : views) {
      int low = Math.max(offset, begin);
      int high = Math.min(offset + length, begin + view.remaining());
      if (low < high) {
        parts.add(view.slice(view.position() + low - begin, high - low));
      }
      begin += view.remaining();
    }
    return parts;
  }
}
