package io.distfs.client.file;

import io.distfs.client.block.BlockSlice;
import io.distfs.client.content.CommittedContent;
import io.distfs.shared.fs.BlockEncoding;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.fs.FileMap;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.message.VectorRead;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Groups the slices that a reader needs into spans, the units of fetching: one large range, or many
 * small ones for a vectored read. Pure.
 */
final class SpanPlanner {
  /** A range of this size is worth a request of its own, and may come from a local block file. */
  static final int LARGE_BYTES = 256 << 10;

  /** Ranges are merged across gaps while these stay within one part in so many. */
  private static final int GAP_SHARE = 5;

  private SpanPlanner() {}

  /**
   * Whole checksum units of a block, or whole frames of a compressed one.
   *
   * @param liveBytes how many bytes the reader is going to take from it
   */
  record Range(BlockSlice slice, int liveBytes) {}

  /** Spans that cover all slices, roughly in the order of their first use. */
  static List<List<Range>> plan(List<BlockSlice> needed) {
    return batch(ranges(needed), LARGE_BYTES, CachedBlocks.SPAN_BYTES);
  }

  /** As {@link #plan} for many files that no reader waits for yet: large ranges share spans too. */
  static List<List<Range>> planTogether(List<BlockSlice> needed) {
    // With its last range, and rounded to the stored units, a span must fit into a vectored read.
    return batch(ranges(needed), 2 * LARGE_BYTES, 5 * LARGE_BYTES);
  }

  /** All that a file has in blocks. */
  static Stream<BlockSlice> slices(FileMap file) {
    Map<BlockId, BlockInfo> blocks =
        new CommittedContent.Placed(file.segments(), file.blocks()).blocksById();
    return file.segments().stream()
        .mapMulti(
            (segment, slices) -> {
              BlockInfo block = segment instanceof Extent named ? blocks.get(named.block()) : null;
              if (segment instanceof Extent extent && block != null) {
                slices.accept(new BlockSlice(block, extent.blockOffset(), extent.length()));
              }
            });
  }

  private static List<Range> ranges(List<BlockSlice> needed) {
    Map<BlockId, List<BlockSlice>> byBlock = new LinkedHashMap<>();
    for (BlockSlice slice : needed) {
      byBlock.computeIfAbsent(slice.block().block(), _ -> new ArrayList<>()).add(slice);
    }
    List<Range> ranges = new ArrayList<>();
    byBlock.values().forEach(slices -> ranges.addAll(merge(slices)));
    return ranges;
  }

  private static List<Range> merge(List<BlockSlice> ofOneBlock) {
    ofOneBlock.sort(Comparator.comparingInt(BlockSlice::offset));
    List<Range> ranges = new ArrayList<>();
    for (BlockSlice slice : ofOneBlock) {
      Range next = new Range(widen(slice), slice.length());
      Range joined = ranges.isEmpty() ? null : join(ranges.getLast(), next);
      if (joined == null) {
        ranges.add(next);
      } else {
        ranges.set(ranges.size() - 1, joined);
      }
    }
    return ranges;
  }

  private static @Nullable Range join(Range first, Range second) {
    BlockSlice start = first.slice;
    int length = Math.max(start.end(), second.slice.end()) - start.offset();
    int live = first.liveBytes + second.liveBytes;
    boolean isCheap = second.slice.offset() <= start.end() || length - live <= length / GAP_SHARE;
    return isCheap && length <= CachedBlocks.SPAN_BYTES
        ? new Range(new BlockSlice(start.block(), start.offset(), length), live)
        : null;
  }

  private static BlockSlice widen(BlockSlice slice) {
    BlockInfo block = slice.block();
    int unit =
        block.encoding().isCompressed() ? BlockEncoding.FRAME_BYTES : BlockInfo.CHECKSUM_UNIT_BYTES;
    int from = slice.offset() / unit * unit;
    int to = Math.min(block.logicalLength(), Math.ceilDiv(slice.end(), unit) * unit);
    return new BlockSlice(block, from, to - from);
  }

  private static List<List<Range>> batch(List<Range> ranges, int aloneBytes, int fullBytes) {
    List<List<Range>> spans = new ArrayList<>();
    List<Range> open = null;
    int openBytes = 0;
    for (Range range : ranges) {
      if (range.slice.length() >= aloneBytes) {
        spans.add(List.of(range));
        continue;
      }
      if (open == null || open.size() == VectorRead.RANGES_MAX || openBytes >= fullBytes) {
        open = new ArrayList<>();
        openBytes = 0;
        spans.add(open);
      }
      open.add(range);
      openBytes += range.slice.length();
    }
    return spans;
  }
}
