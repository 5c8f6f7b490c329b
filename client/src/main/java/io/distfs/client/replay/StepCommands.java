package io.distfs.client.replay;

import io.distfs.client.block.BlockBuffers;
import io.distfs.client.content.FlushBatch;
import io.distfs.client.content.Ranges;
import io.distfs.client.file.FileTransfer;
import io.distfs.client.journal.Backlog;
import io.distfs.client.journal.ReplayRecord.Change;
import io.distfs.client.journal.ReplayRecord.Chunk;
import io.distfs.client.journal.ReplayRecord.DirtyFile;
import io.distfs.client.meta.MetaSession;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.fs.Segment;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.message.Mutation;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Builds the changes of steps that have data in chunks, and uploads that. Confined to the thread of
 * a replay.
 */
final class StepCommands {
  private final MetaSession session;
  private final FileTransfer files;
  private final Backlog backlog;
  private final List<BlockId> uploaded = new ArrayList<>();

  StepCommands(MetaSession session, FileTransfer files, Backlog backlog) {
    this.session = session;
    this.files = files;
    this.backlog = backlog;
  }

  /** The content of each block of a queued write, in order; empty if a chunk is missing. */
  static Map<BlockId, ByteBuffer[]> blocksOf(Change change, FileTransfer files, Backlog backlog) {
    Map<BlockId, ByteBuffer[]> blocks = new LinkedHashMap<>();
    List<Chunk> chunks = backlog.entries(change.chunks(), Chunk.class);
    if (change.mutation() instanceof Mutation.WriteData write
        && chunks.size() == change.chunks().size()) {
      ByteBuffer[] bytes = files.bytesOf(chunks);
      int at = 0;
      for (BlockInfo block : write.blocks()) {
        blocks.put(block.block(), BlockBuffers.slice(bytes, at, block.logicalLength()));
        at += block.logicalLength();
      }
    }
    return blocks;
  }

  /** The write of buffered bytes. */
  Mutation.Together.Part write(Step.Buffered step) {
    DirtyFile file =
        Objects.requireNonNull(backlog.get(DirtyFile.key(step.inode()), DirtyFile.class));
    BlockInfo block =
        files.upload(
            session,
            step.inode(),
            step.places().getFirst().offset(),
            files.bytesOf(step.entries()));
    uploaded.add(block.block());
    Ranges ranges = new Ranges();
    step.entries().stream()
        .flatMap(chunk -> chunk.ranges().stream())
        .forEach(range -> ranges.add(range.offset(), range.end()));
    List<Segment> extents = FlushBatch.extents(ranges.within(0, Long.MAX_VALUE), 0, block);
    return new Mutation.Together.Part(
        file.ctime(),
        step.isAppend()
            ? new Mutation.AppendData(step.inode(), extents, List.of(block), file.mtime())
            : new Mutation.WriteData(step.inode(), extents, List.of(block), file.mtime()));
  }

  /** A queued change for another session: the blocks of an ended one are deleted. */
  Mutation.Together.Part uploadedAgain(Change change) {
    if (!change.hasBlocks() || !(change.mutation() instanceof Mutation.WriteData write)) {
      return change.part();
    }
    Map<BlockId, BlockInfo> copies = new LinkedHashMap<>();
    long offset = write.segments().getFirst().offset();
    blocksOf(change, files, backlog)
        .forEach(
            (old, bytes) -> {
              BlockInfo copy = files.upload(session, write.inode(), offset, bytes);
              uploaded.add(copy.block());
              copies.put(old, copy);
            });
    List<Segment> extents = new ArrayList<>();
    for (Segment segment : write.segments()) {
      Extent old = (Extent) segment;
      BlockInfo copy = copies.get(old.block());
      if (copy == null) {
        throw new FsException(Errno.EIO, "the journal lacks data of inode " + write.inode());
      }
      extents.add(new Extent(old.offset(), old.length(), copy.block(), old.blockOffset()));
    }
    return new Mutation.Together.Part(
        change.part().time(),
        new Mutation.WriteData(
            write.inode(), extents, List.copyOf(copies.values()), write.mtime()));
  }

  /** The blocks that were uploaded since the last call are referenced now, or never will be. */
  void endUploads(boolean areReferenced) {
    uploaded.forEach(areReferenced ? session::retire : session::giveUp);
    uploaded.clear();
  }
}
