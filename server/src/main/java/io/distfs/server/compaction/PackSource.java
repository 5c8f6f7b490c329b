package io.distfs.server.compaction;

import io.distfs.shared.fs.Extent;
import io.distfs.shared.fs.InlineSegment;
import io.distfs.shared.fs.Segment;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.PackRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Bytes that are copied into a pack once, and all ranges of files that show them. Immutable.
 *
 * @param data inline bytes, or a range of a block
 * @param ranges whose targets count from the start of the data
 */
public record PackSource(Segment data, List<PackRange> ranges) {
  /** One inline segment. */
  public static PackSource of(InodeId inode, long contentVersion, InlineSegment segment) {
    return new PackSource(
        segment,
        List.of(
            new PackRange.Inline(inode, contentVersion, segment.offset(), segment.length(), 0)));
  }

  /**
   * The live parts of one block. Extents that overlap share a source, as far as one command holds
   * them.
   */
  public static List<PackSource> of(List<OwnedExtent> owners) {
    List<OwnedExtent> sorted =
        owners.stream()
            .sorted(Comparator.comparingInt(owner -> owner.extent().blockOffset()))
            .toList();
    List<PackSource> sources = new ArrayList<>();
    for (int next = 0; next < sorted.size(); ) {
      Extent first = sorted.get(next).extent();
      List<PackRange> ranges = new ArrayList<>();
      int length = first.length();
      while (next < sorted.size()
          && ranges.size() < Mutation.Pack.RANGES_MAX
          && sorted.get(next).extent().blockOffset() < first.blockOffset() + length) {
        OwnedExtent owner = sorted.get(next++);
        int target = owner.extent().blockOffset() - first.blockOffset();
        ranges.add(new PackRange.Stored(owner.inode(), owner.extent(), target));
        length = Math.max(length, target + owner.extent().length());
      }
      sources.add(
          new PackSource(new Extent(0, length, first.block(), first.blockOffset()), ranges));
    }
    return sources;
  }

  /** The first file that shows the data. */
  InodeId inode() {
    return ranges.getFirst().inode();
  }

  static long bytes(List<PackSource> sources) {
    return sources.stream().mapToLong(source -> source.data.length()).sum();
  }
}
