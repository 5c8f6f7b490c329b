package io.distfs.shared.fs;

import java.util.List;

/**
 * Where a range of a file lies, read under one read barrier.
 *
 * @param attributes of the file at that point
 * @param segments in order of offset, those that overlap the range asked for
 * @param blocks each block the segments name, once
 * @param end first byte the answer does not speak of: the range's end, or less when the answer was
 *     cut at its limit and the caller asks on from there
 * @param tickets for a scoped key, one for each extent; otherwise none. See {@link
 *     BlockInfo#isCoveredBy}
 */
public record FileMap(
    Attributes attributes,
    List<Segment> segments,
    List<BlockInfo> blocks,
    long end,
    List<ByteString> tickets) {
  /** Greatest number of segments in one answer. */
  public static final int SEGMENTS_MAX = 1024;

  private static final int FIXED_BYTES = 448;
  private static final int SEGMENT_BYTES = 80;
  private static final int BLOCK_BYTES = 256;
  private static final int FRAME_BYTES = 20;
  private static final int SHARD_BYTES = 80;

  public FileMap {
    segments = List.copyOf(segments);
    blocks = List.copyOf(blocks);
    tickets = List.copyOf(tickets);
    if (!tickets.isEmpty()
        && tickets.size() != segments.stream().filter(Extent.class::isInstance).count()) {
      throw new IllegalArgumentException(tickets.size() + " tickets for another number of extents");
    }
  }

  /** Without tickets. */
  public FileMap(Attributes attributes, List<Segment> segments, List<BlockInfo> blocks, long end) {
    this(attributes, segments, blocks, end, List.of());
  }

  /** An estimate of its size on the heap, which exceeds its size on the wire. */
  public int heapBytes() {
    int bytes = FIXED_BYTES;
    for (Segment segment : segments) {
      bytes +=
          SEGMENT_BYTES + (segment instanceof InlineSegment inline ? inline.data().length() : 0);
    }
    for (BlockInfo block : blocks) {
      bytes +=
          BLOCK_BYTES
              + block.ticket().length()
              + FRAME_BYTES * block.encoding().frameBytes().size();
      if (block.location() instanceof Location.Coded(Stripe stripe)) {
        bytes += SHARD_BYTES * stripe.members().size();
      } else if (block.location().isMoved()) {
        bytes += BLOCK_BYTES;
      }
    }
    return bytes;
  }
}
