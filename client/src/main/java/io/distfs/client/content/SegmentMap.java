package io.distfs.client.content;

import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.fs.FileMap;
import io.distfs.shared.fs.InlineSegment;
import io.distfs.shared.fs.Segment;
import io.distfs.shared.id.BlockId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What this client knows of where a file's committed bytes lie, as of one version of its content;
 * kept up to date by its own commits. Guarded by the lock of its file. Bounded: past {@link
 * #SEGMENTS_MAX} it is to be dropped and asked for anew.
 */
final class SegmentMap {
  /** Greatest number of segments remembered of one file. */
  static final int SEGMENTS_MAX = 1 << 16;

  /** What a segment or a block takes of the heap, about. */
  private static final int ENTRY_BYTES = 128;

  /** The same for each frame length of a compressed block. */
  private static final int FRAME_BYTES = 20;

  private final TreeMap<Long, Segment> segments = new TreeMap<>();
  private final TreeMap<Long, InlineSegment> inline = new TreeMap<>();
  private final Map<BlockId, BlockInfo> blocks = new HashMap<>();
  private final Ranges known = new Ranges();
  private long version;
  private long inlineBytes;
  private int framesMax;

  /** Nothing known of content of that version. */
  SegmentMap(long version) {
    this.version = version;
  }

  /** The map of an empty file. */
  static SegmentMap ofEmpty(long version) {
    SegmentMap map = new SegmentMap(version);
    map.known.add(0, Long.MAX_VALUE);
    return map;
  }

  /**
   * What is known of inline data, and nothing else: little, and asked about at each small write.
   */
  SegmentMap inlineOnly() {
    SegmentMap small = new SegmentMap(version);
    inline.values().forEach(small::put);
    return small;
  }

  /** The content's version this map is true for. */
  long version() {
    return version;
  }

  /** Takes an answer of the same version for the range from there to its end. */
  void learn(long from, FileMap answer) {
    put(answer.segments(), answer.blocks());
    known.add(from, answer.end());
  }

  /** First byte of the range that is not known; {@code to} if all is. */
  long unknownFrom(long from, long to) {
    List<Ranges.Range> gaps = known.gaps(from, to);
    return gaps.isEmpty() ? to : gaps.getFirst().from();
  }

  /** Segments that overlap a range, in order. */
  List<Segment> segments(long from, long to) {
    List<Segment> found = new ArrayList<>();
    Map.Entry<Long, Segment> first = segments.floorEntry(from);
    long start = first != null && first.getValue().end() > from ? first.getKey() : from;
    for (Segment segment : segments.subMap(start, true, Math.max(start, to), false).values()) {
      found.add(segment);
    }
    return found;
  }

  /** First byte of a range that a segment has; {@code to} if none has one. */
  long nextData(long from, long to) {
    Map.Entry<Long, Segment> before = segments.floorEntry(from);
    if (before != null && before.getValue().end() > from) {
      return from;
    }
    Long next = segments.higherKey(from);
    return next == null ? to : Math.min(next, to);
  }

  /** Where that block lies; null if no segment names it. */
  @Nullable BlockInfo block(BlockId block) {
    return blocks.get(block);
  }

  /** A commit of this client put these there; it is the next version. */
  void committed(List<Segment> written, List<BlockInfo> newBlocks, long newVersion) {
    put(written, newBlocks);
    version = newVersion;
    if (blocks.size() > 2 * segments.size() + 64) {
      forgetUnnamedBlocks();
    }
  }

  /** These lie there now, whatever was known of their ranges. */
  void overwrite(List<Segment> written, List<BlockInfo> newBlocks) {
    committed(written, newBlocks, version);
    written.forEach(segment -> known.add(segment.offset(), segment.end()));
  }

  /** Knows of a range exactly what another map does; with null, nothing. */
  void assign(long from, long to, @Nullable SegmentMap source) {
    clear(from, to);
    known.remove(from, to);
    if (source != null) {
      for (Ranges.Range range : source.known.within(from, to)) {
        CommittedContent.Placed placed = source.placed(range.from(), range.to());
        committed(placed.within(range), placed.blocks(), version);
        known.add(range.from(), range.to());
      }
    }
  }

  /** What is known of a range. */
  CommittedContent.Placed placed(long from, long to) {
    List<Segment> found = segments(from, to);
    List<BlockInfo> named = new ArrayList<>();
    for (Segment segment : found) {
      BlockInfo info = segment instanceof Extent extent ? blocks.get(extent.block()) : null;
      if (info != null) {
        named.add(info);
      }
    }
    return new CommittedContent.Placed(found, named);
  }

  /** A commit of this client made a hole; it is the next version. */
  void cleared(long from, long to, long newVersion) {
    clear(from, to);
    version = newVersion;
  }

  /** Whether the whole file is known. */
  boolean complete() {
    return known.covers(0, Long.MAX_VALUE);
  }

  /** Size of the known inline segments. */
  long inlineBytes() {
    return inlineBytes;
  }

  /** Whether there is more than is worth keeping. */
  boolean tooLarge() {
    return segments.size() > SEGMENTS_MAX;
  }

  /** About how much of the heap it takes. */
  long heapBytes() {
    return inlineBytes
        + (long) ENTRY_BYTES * (segments.size() + blocks.size())
        + (long) FRAME_BYTES * framesMax * blocks.size();
  }

  /** Inline segments, in order. */
  Collection<InlineSegment> inline() {
    return Collections.unmodifiableCollection(inline.values());
  }

  private void put(List<Segment> written, List<BlockInfo> infos) {
    for (BlockInfo info : infos) {
      blocks.put(info.block(), info);
      framesMax = Math.max(framesMax, info.encoding().frameBytes().size());
    }
    for (Segment segment : written) {
      clear(segment.offset(), segment.end());
      put(segment);
    }
  }

  private void put(Segment segment) {
    segments.put(segment.offset(), segment);
    if (segment instanceof InlineSegment small) {
      inline.put(small.offset(), small);
      inlineBytes += small.length();
    }
  }

  private void remove(Segment segment) {
    segments.remove(segment.offset());
    if (segment instanceof InlineSegment) {
      inline.remove(segment.offset());
      inlineBytes -= segment.length();
    }
  }

  private void clear(long from, long to) {
    for (Segment segment : segments(from, to)) {
      remove(segment);
      if (segment.offset() < from) {
        put(cut(segment, segment.offset(), from));
      }
      if (segment.end() > to) {
        put(cut(segment, to, segment.end()));
      }
    }
  }

  static Segment cut(Segment segment, long from, long to) {
    int skip = (int) (from - segment.offset());
    int length = (int) (to - from);
    return switch (segment) {
      case Extent extent -> new Extent(from, length, extent.block(), extent.blockOffset() + skip);
      case InlineSegment inline ->
          new InlineSegment(from, inline.data().slice(skip, skip + length));
    };
  }

  private void forgetUnnamedBlocks() {
    Set<BlockId> named = new HashSet<>();
    for (Segment segment : segments.values()) {
      if (segment instanceof Extent extent) {
        named.add(extent.block());
      }
    }
    blocks.keySet().retainAll(named);
  }
}
