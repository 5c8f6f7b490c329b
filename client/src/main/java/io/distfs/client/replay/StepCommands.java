package io.distfs.client.replay;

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
import io.distfs.shared.fs.Segment;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Builds the changes of steps that have data in chunks, and uploads that. Confined to the thread of
 * a replay.
 */
final class StepCommands {
  private final MetaSession session;
  private final FileTransfer files;
  private final Backlog backlog;
  private final List<BlockInfo> uploaded = new ArrayList<>();

  StepCommands(MetaSession session, FileTransfer files, Backlog backlog) {
    this.session = session;
    this.files = files;
    this.backlog = backlog;
  }

  /** The write of buffered bytes. */
  Mutation.Together.Part write(Step.Buffered step) {
    DirtyFile file =
        Objects.requireNonNull(backlog.get(DirtyFile.key(step.inode()), DirtyFile.class));
    Ranges ranges = new Ranges();
    step.entries().stream()
        .flatMap(chunk -> chunk.ranges().stream())
        .forEach(range -> ranges.add(range.offset(), range.end()));
    Mutation.WriteData write = upload(step.inode(), ranges, step.entries(), file.mtime());
    return new Mutation.Together.Part(
        file.ctime(),
        step.isAppend()
            ? new Mutation.AppendData(
                write.inode(), write.segments(), write.blocks(), write.mtime())
            : write);
  }

  /** A queued change for another session: the blocks of an ended one are deleted. */
  Mutation.Together.Part uploadedAgain(Change change) {
    if (!change.hasBlocks() || !(change.mutation() instanceof Mutation.WriteData write)) {
      return change.part();
    }
    List<Chunk> chunks = backlog.entries(change.chunks(), Chunk.class);
    if (chunks.size() < change.chunks().size()) {
      throw new FsException(Errno.EIO, "the journal lacks data of inode " + write.inode());
    }
    Ranges ranges = new Ranges();
    write.segments().forEach(segment -> ranges.add(segment.offset(), segment.end()));
    return new Mutation.Together.Part(
        change.part().time(), upload(write.inode(), ranges, chunks, write.mtime()));
  }

  /** The write of the chunks' bytes to these ranges. */
  private Mutation.WriteData upload(
      InodeId inode, Ranges ranges, List<Chunk> chunks, Timestamp mtime) {
    List<Ranges.Range> places = ranges.within(0, Long.MAX_VALUE);
    int first = uploaded.size();
    files.upload(session, inode, places.getFirst().from(), files.bytesOf(chunks), uploaded::add);
    List<BlockInfo> blocks = uploaded.subList(first, uploaded.size());
    List<Segment> extents = new ArrayList<>();
    int at = 0;
    for (BlockInfo block : blocks) {
      extents.addAll(FlushBatch.extents(places, at, block));
      at += block.logicalLength();
    }
    return new Mutation.WriteData(inode, extents, blocks, mtime);
  }

  /** The blocks that were uploaded since the last call are referenced now, or never will be. */
  void endUploads(boolean areReferenced) {
    uploaded.stream()
        .map(BlockInfo::block)
        .forEach(areReferenced ? session::retire : session::giveUp);
    uploaded.clear();
  }
}
