package io.distfs.client.content;

import io.distfs.client.access.AccessTimes;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.FileMap;
import io.distfs.shared.fs.InlineSegment;
import io.distfs.shared.fs.Segment;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.fs.Versions;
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

  /** Null unless the file may be mapped. */
  private @Nullable PageOrigins pages;

  /** Whether this client has made all changes of the content between two versions. */
  @FunctionalInterface
  public interface OwnChanges {
    boolean madeAll(long after, long upTo);
  }

  /** Segments of a range, and the blocks they name. */
  public record Placed(List<Segment> segments, List<BlockInfo> blocks) {
    /** Internal: an index of the blocks. */
    public Map<BlockId, BlockInfo> blocksById() {
      Map<BlockId, BlockInfo> index = new HashMap<>();
      blocks.forEach(info -> index.put(info.block(), info));
      return index;
    }

    /** Internal: the parts of the segments that lie in a range. */
    public List<Segment> within(Ranges.Range range) {
      return segments.stream()
          .filter(each -> each.offset() < range.to() && each.end() > range.from())
          .map(
              each ->
                  SegmentMap.cut(
                      each,
                      Math.max(each.offset(), range.from()),
                      Math.min(each.end(), range.to())))
          .toList();
    }
  }

  /** Inline segments, and the version of the content they are of. */
  public record Inline(long version, List<InlineSegment> segments) {}

  /** The newest attributes told by a server, or null. */
  @Nullable Attributes attributes() {
    return attributes;
  }

  /** Size as told; 0 if nothing was. */
  public long size() {
    return attributes == null ? 0 : attributes.size();
  }

  /** Takes attributes unless newer ones are known. */
  public void learned(Attributes newer) {
    noteChanges(newer, 0);
    take(newer);
  }

  /** Tells the page origins of any change beyond so many that this client knows. */
  private void noteChanges(Attributes newer, int known) {
    long changes = Versions.changes(newer.content().version()) - Versions.changes(version());
    if (pages != null && attributes != null && changes > known) {
      pages.superseded(map, version());
      map = null;
    }
  }

  private void take(Attributes newer) {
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
    noteCleared(newer, 0, Long.MAX_VALUE);
    take(newer);
    long version = newer.content().version();
    if (attributes == null || attributes.content().version() <= version) { // else it was written to
      map = SegmentMap.ofEmpty(version);
    }
  }

  /** Where bytes lie has to be asked for again. */
  public void forgetMap() {
    map = null;
  }

  /** As {@link #forgetMap}, and frees what is kept for the kernel's pages too. */
  public void forgetAllMaps() {
    map = null;
    if (pages != null) {
      pages.forgetMap();
    }
  }

  /** What was foreseen has not happened: older attributes are the true ones. */
  public void forget() {
    if (pages != null && attributes != null) {
      pages.superseded(map, PageOrigins.FOREIGN);
    }
    attributes = null;
    map = null;
  }

  /** A command of this client put these there. */
  public void committed(Attributes newer, List<Segment> segments, List<BlockInfo> blocks) {
    relocated(newer, segments, blocks);
    if (pages != null) {
      pages.written(segments, blocks);
    }
  }

  /** As {@link #committed} for bytes that the file had already. */
  public void relocated(Attributes newer, List<Segment> segments, List<BlockInfo> blocks) {
    noteChanges(newer, 1);
    SegmentMap next = nextVersion(newer);
    if (next != null) {
      map = null; // asked for anew if this fails: what a map lacks is read as zeros
      next.committed(segments, blocks, newer.content().version());
      map = next;
    }
    forgetIfTooLarge();
    take(newer);
  }

  /** A command of this client cleared a range. */
  public void cleared(Attributes newer, long from, long to) {
    noteCleared(newer, from, to);
    SegmentMap next = nextVersion(newer);
    if (next != null) {
      map = null; // as above
      next.cleared(from, to, newer.content().version());
      map = next;
    }
    forgetIfTooLarge();
    take(newer);
  }

  private void noteCleared(Attributes newer, long from, long to) {
    noteChanges(newer, 1);
    if (pages != null) {
      pages.cleared(from, to);
    }
  }

  /** A file that is written all over would have it grow with each commit. */
  private void forgetIfTooLarge() {
    if (map != null && map.tooLarge()) {
      map = map.inlineOnly();
    }
  }

  /** About how much of the heap the map takes. */
  public long heapBytes() {
    return (map == null ? 0 : map.heapBytes()) + (pages == null ? 0 : pages.heapBytes());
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
    return map == null ? new Placed(List.of(), List.of()) : map.placed(from, to);
  }

  /** The kernel may map the file from now on. */
  public void trackPages(OwnChanges own) {
    pages = pages == null ? new PageOrigins(own) : pages;
  }

  /** The kernel reads this range from the content as it is now. */
  void read(long from, long to) {
    if (pages != null) {
      pages.read(from, to);
    }
  }

  /** The kernel has these pages, for which other bytes were committed. It may write them again. */
  public void merged(List<Segment> kept) {
    if (pages != null) {
      pages.written(kept, List.of());
    }
  }

  /** The version of the content; negative if nothing was told. */
  public long version() {
    return attributes == null ? PageOrigins.FOREIGN : attributes.content().version();
  }

  /** See {@link PageEdit#version}. */
  long versionOfPages(Ranges.Range range) {
    if (!outdated(range).isEmpty()) {
      return PageOrigins.FOREIGN;
    }
    return attributes == null ? Long.MAX_VALUE : version();
  }

  /** Where the bytes of a range lay when the kernel read them. */
  List<PageEdit.Origin> origins(Ranges.Range range) {
    List<PageEdit.Origin> origins = new ArrayList<>();
    Ranges old = new Ranges();
    for (Ranges.Range part : outdated(range)) {
      origins.add(origin(part, pages == null ? null : pages.former()));
      old.add(part.from(), part.to());
    }
    old.gaps(range.from(), range.to()).forEach(part -> origins.add(origin(part, map)));
    return origins;
  }

  private List<Ranges.Range> outdated(Ranges.Range range) {
    if (pages == null) {
      return List.of();
    }
    pages.settle(version());
    return pages.outdated(range.from(), range.to());
  }

  private static PageEdit.Origin origin(Ranges.Range range, @Nullable SegmentMap source) {
    boolean isKnown = source != null && source.unknownFrom(range.from(), range.to()) == range.to();
    return new PageEdit.Origin(
        range, source != null && isKnown ? source.placed(range.from(), range.to()) : null);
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
