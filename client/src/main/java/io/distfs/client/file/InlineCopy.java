package io.distfs.client.file;

import io.distfs.client.block.BlockFormat;
import io.distfs.client.meta.MetaSession;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.fs.InlineSegment;
import io.distfs.shared.fs.Segment;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.setting.EffectiveSettings;
import io.distfs.shared.transport.Payload;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * A block on the servers that holds a copy of some inline segments of a file. Immutable.
 *
 * @param extents where each of those segments lies in the block
 */
record InlineCopy(MetaSession session, BlockInfo block, Map<InlineSegment, Extent> extents) {
  /** Uploads as many of the segments, from the first on, as one command can relocate. */
  static InlineCopy upload(
      FileParts parts,
      MetaSession session,
      InodeId inode,
      List<InlineSegment> inline,
      EffectiveSettings settings) {
    List<InlineSegment> taken = new ArrayList<>();
    ByteBuffer bytes = ByteBuffer.allocate(inline.stream().mapToInt(Segment::length).sum());
    int ranges = 0;
    for (InlineSegment segment : inline) {
      if ((taken.isEmpty() || taken.getLast().end() != segment.offset())
          && ++ranges > Mutation.SEGMENTS_MAX) {
        break;
      }
      taken.add(segment);
      bytes.put(segment.data().asBuffer());
    }
    BlockInfo block;
    try (Payload payload = Payload.of(bytes.flip())) {
      var format = new BlockFormat(BlockFormat.of(settings).codec(), false);
      block =
          parts
              .blocks()
              .write(session, payload, parts.hint(inode, taken.getFirst().offset()), format);
    }
    Map<InlineSegment, Extent> extents = new HashMap<>();
    int at = 0;
    for (InlineSegment segment : taken) {
      extents.put(segment, new Extent(segment.offset(), segment.length(), block.block(), at));
      at += segment.length();
    }
    return new InlineCopy(session, block, extents);
  }

  /** One extent for each of the file's current inline segments that is unchanged since the copy. */
  List<Segment> replacing(List<InlineSegment> current) {
    return current.stream().<Segment>map(extents::get).filter(Objects::nonNull).toList();
  }

  /** Merges extents of one copy that are adjacent in the file, and therefore in the block. */
  static List<Segment> merged(List<Segment> extents) {
    List<Segment> merged = new ArrayList<>();
    for (Segment next : extents) {
      if (!merged.isEmpty()
          && merged.getLast() instanceof Extent last
          && last.end() == next.offset()) {
        merged.set(
            merged.size() - 1,
            new Extent(
                last.offset(), last.length() + next.length(), last.block(), last.blockOffset()));
      } else {
        merged.add(next);
      }
    }
    return merged;
  }
}
