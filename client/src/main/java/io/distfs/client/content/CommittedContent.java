package io.distfs.client.content;

import io.distfs.client.access.AccessTimes;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.fs.FileMap;
import io.distfs.shared.fs.InlineSegment;
import io.distfs.shared.fs.Segment;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.BlockId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What a client knows of a file as the servers have it, or will after its dirty changes:
 * attributes, and where its bytes lie. Confined to the lock of {@link FileContent}. Attributes only
 * ever get newer; a map of older content is dropped, but for the client's own commits, which bring
 * it up to date.
 */
public final class CommittedContent {
  private @Nullable Attributes attributes;
  private @Nullable SegmentMap map;
  private boolean manyPieces;

  /** Segments of a range, and the blocks they name. */
  public record Placed(List<Segment> segments, List<BlockInfo> blocks) {
    /** Internal: an index of the blocks. */
    public Map<BlockId, BlockInfo> blocksById() {
      Map<BlockId, BlockInfo> index = new HashMap<>();
      blocks.forEach(info -> index.put(info.block(), info));
      return index;
    }
  }

  /** Inline segments, and the version of the content they are of. */
  public record Inline(long version, List<InlineSegment> segments) {}

  /** The newest attributes told by a server, or null. */
  @Nullable Attributes attributes() {
    return attributes;
  }

  /** Size as told; 0 if nothing was. */
  long size() {
    return attributes == null ? 0 : attributes.size();
  }

  /** Takes attributes unless newer ones are known. */
  public void learned(Attributes newer) {
    if (attributes == null || !isNewer(attributes, newer)) {
      attributes = newer;
      if (map != null && map.version() < newer.content().version()) {
        map = null;
      }
    }
  }

  /** Content counts first: what is foreseen of it is certain, also where the rest is not. */
  static boolean isNewer(Attributes one, Attributes other) {
    long content = one.content().version() - other.content().version();
    return content > 0 || (content == 0 && one.version() > other.version());
  }

  /** A read moved the time of access. */
  public void wasRead(Timestamp atime) {
    if (attributes != null && attributes.times().atime().compareTo(atime) < 0) {
      attributes = AccessTimes.withAccessTime(attributes, atime);
    }
  }

  /** Takes an answer about where the bytes from there on lie. */
  public void learned(FileMap answer, long from) {
    manyPieces |= answer.segments().size() == FileMap.SEGMENTS_MAX;
    learned(answer.attributes());
    long version = answer.attributes().content().version();
    if (attributes != null && version < attributes.content().version()) {
      // Overtaken by a commit of this client: what it says may be of bytes that are gone.
      return;
    }
    if (map == null || map.version() < version || map.tooLarge()) {
      map = new SegmentMap(version);
    }
    if (map.version() == version) {
      map.learn(from, answer);
    }
  }

  /** Whether one answer does not tell where all of it lies. */
  public boolean hasManyPieces() {
    return manyPieces;
  }

  /** The file is empty as of these attributes: just made, or truncated to nothing. */
  public void empty(Attributes newer) {
    learned(newer);
    long version = newer.content().version();
    if (attributes == null || attributes.content().version() <= version) { // else it was written to
      map = SegmentMap.ofEmpty(version);
    }
  }

  /** Where bytes lie has to be asked for again. */
  public void forgetMap() {
    map = null;
  }

  /** What was foreseen has not happened: older attributes are the true ones. */
  public void forget() {
    attributes = null;
    map = null;
  }

  /** A command of this client put these there. */
  public void committed(Attributes newer, List<Segment> segments, List<BlockInfo> blocks) {
    SegmentMap next = nextVersion(newer);
    if (next != null) {
      map = null; // asked for anew if this fails: what a map lacks is read as zeros
      next.committed(segments, blocks, newer.content().version());
      map = next;
    }
    forgetIfTooLarge();
    learned(newer);
  }

  /** A command of this client cleared a range. */
  public void cleared(Attributes newer, long from, long to) {
    SegmentMap next = nextVersion(newer);
    if (next != null) {
      map = null; // as above
      next.cleared(from, to, newer.content().version());
      map = next;
    }
    forgetIfTooLarge();
    learned(newer);
  }

  /** A file that is written all over would have it grow with each commit. */
  private void forgetIfTooLarge() {
    if (map != null && map.tooLarge()) {
      map = map.inlineOnly();
    }
  }

  /** About how much of the heap the map takes. */
  public long heapBytes() {
    return map == null ? 0 : map.heapBytes();
  }

  /** First byte of a range of which it is not known where it lies; {@code to} if all is. */
  public long unknownFrom(long from, long to) {
    return map == null ? from : map.unknownFrom(from, to);
  }

  /** First committed byte of a range that is known; {@code to} if there is none. */
  long nextData(long from, long to) {
    return map == null || from >= to ? to : map.nextData(from, to);
  }

  /** How many bytes of these ranges have no committed data, as far as is known. */
  long bytesWithoutData(Ranges ranges) {
    long without = ranges.bytes();
    SegmentMap known = map;
    if (known == null) {
      return without;
    }
    for (Ranges.Range range : ranges.all()) {
      for (Segment segment : known.segments(range.from(), range.to())) {
        without -= Math.min(segment.end(), range.to()) - Math.max(segment.offset(), range.from());
      }
    }
    return without;
  }

  /** What is known of a range. */
  public Placed placed(long from, long to) {
    List<Segment> segments = new ArrayList<>();
    List<BlockInfo> blocks = new ArrayList<>();
    SegmentMap known = map;
    if (known != null) {
      for (Segment segment : known.segments(from, to)) {
        segments.add(segment);
        BlockInfo info = segment instanceof Extent extent ? known.block(extent.block()) : null;
        if (info != null) {
          blocks.add(info);
        }
      }
    }
    return new Placed(segments, blocks);
  }

  /** The segments in a range, if it is known which these are. */
  public Optional<List<Segment>> segments(long from, long to) {
    long end = Math.min(to, size());
    if (from >= end) {
      return Optional.of(List.of());
    }
    return map == null || map.unknownFrom(from, end) < end
        ? Optional.empty()
        : Optional.of(map.segments(from, end));
  }

  /** Inline bytes the file will have beside these ranges. */
  public long inlineBytesBeside(List<Ranges.Range> ranges) {
    if (map == null || !knowsAllInline()) {
      return attributes == null ? InlineSegment.BYTES_MAX : attributes.content().inlineBytes();
    }
    long beside = 0;
    for (InlineSegment segment : map.inline()) {
      beside += segment.length();
      for (Ranges.Range range : ranges) {
        long overlap =
            Math.min(segment.end(), range.to()) - Math.max(segment.offset(), range.from());
        beside -= Math.max(0, overlap);
      }
    }
    return beside;
  }

  /** All inline segments if they are all known, else none. */
  public Inline knownInline() {
    return map != null && knowsAllInline()
        ? new Inline(map.version(), List.copyOf(map.inline()))
        : new Inline(-1, List.of());
  }

  private boolean knowsAllInline() {
    return map != null
        && (map.complete()
            || (attributes != null && attributes.content().inlineBytes() == map.inlineBytes()));
  }

  /** The map if it is exactly one change behind; dropped if it is more. */
  private @Nullable SegmentMap nextVersion(Attributes newer) {
    SegmentMap known = map;
    long version = newer.content().version();
    if (known == null || version <= known.version()) {
      return null;
    }
    if (version == known.version() + 1) {
      return known;
    }
    map = null;
    return null;
  }
}
