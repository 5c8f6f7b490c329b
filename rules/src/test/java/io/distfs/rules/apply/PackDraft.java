package io.distfs.rules.apply;

import io.distfs.rules.plan.FileWalk;
import io.distfs.rules.row.MetaReader;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.fs.InlineSegment;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.PackRange;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** A pack of the segments that a {@link FileWalk} finds, with one character for each byte. */
final class PackDraft implements FileWalk.Visitor {
  private final Function<BlockId, String> blocks;
  private final BooleanSupplier isTaken;
  private final List<PackRange> ranges = new ArrayList<>();
  private final StringBuilder data = new StringBuilder();

  private PackDraft(Function<BlockId, String> blocks, BooleanSupplier isTaken) {
    this.blocks = blocks;
    this.isTaken = isTaken;
  }

  static PackDraft of(MetaReader state, Function<BlockId, String> blocks, BooleanSupplier isTaken) {
    PackDraft draft = new PackDraft(blocks, isTaken);
    FileWalk walk = new FileWalk(InodeId.ROOT, draft);
    while (walk.step(state)) {}
    return draft;
  }

  String data() {
    return data.toString();
  }

  Mutation.Pack command(BlockId block) {
    return new Mutation.Pack(
        new BlockInfo(block, data.length(), 0, List.of(new ServerId(1)), 1), ranges);
  }

  @Override
  public boolean wantsInline(FileWalk.File file) {
    return file.role() != FileWalk.Role.REMOVED;
  }

  @Override
  public boolean wantsExtents(FileWalk.File file) {
    return true;
  }

  @Override
  public void inline(FileWalk.File file, List<InlineSegment> segments) {
    for (InlineSegment segment : segments) {
      if (isTaken.getAsBoolean()) {
        ranges.add(
            new PackRange.Inline(
                file.inode(),
                file.contentVersion(),
                segment.offset(),
                segment.length(),
                data.length()));
        data.append(new String(segment.data().toByteArray(), StandardCharsets.ISO_8859_1));
      }
    }
  }

  @Override
  public void extent(FileWalk.File file, Extent extent, FileWalk.Target target) {
    if (isTaken.getAsBoolean()) {
      ranges.add(new PackRange.Stored(file.inode(), extent, data.length()));
      data.append(
          blocks.apply(extent.block()),
          extent.blockOffset(),
          extent.blockOffset() + extent.length());
    }
  }
}
