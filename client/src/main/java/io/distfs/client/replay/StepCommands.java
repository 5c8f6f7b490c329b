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
import io.distfs.shared.fs.ByteRange;
import io.distfs.shared.fs.Segment;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Builds the changes of steps, and uploads their data. Confined to the thread of a replay. */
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

  /** A step as the change that another session can send. */
  Mutation.Together.Part partOf(Step step) {
    return switch (step) {
      case Step.Queued(Change change) -> uploadedAgain(change);
      case Step.Buffered buffered -> write(buffered);
      case Step.Reserved reserved -> reserve(reserved.reservation().allocate());
    };
  }

  /** It has the times of the file's last change, which may have been committed before it. */
  private Mutation.Together.Part reserve(Mutation.Allocate wish) {
    DirtyFile file = fileOf(wish.inode());
    return new Mutation.Together.Part(
        file.ctime(),
        new Mutation.Allocate(
            wish.inode(), wish.mode(), wish.offset(), wish.length(), 0, file.mtime()));
  }

  private DirtyFile fileOf(InodeId inode) {
    return Objects.requireNonNull(backlog.get(DirtyFile.key(inode), DirtyFile.class));
  }

  private Mutation.Together.Part write(Step.Buffered step) {
    DirtyFile file = fileOf(step.inode());
    Ranges ranges = new Ranges();
    step.entries().stream()
        .flatMap(chunk -> chunk.ranges().stream())
        .forEach(range -> ranges.add(range.offset(), range.end()));
    Mutation.WriteData write = upload(ranges, step.shift(), step.entries(), file.mtime());
    return new Mutation.Together.Part(
        file.ctime(),
        step.isAppend()
            ? new Mutation.AppendData(
                write.inode(), write.segments(), write.blocks(), write.mtime())
            : write);
  }

  /** A queued change for another session: the blocks of an ended one are deleted. */
  private Mutation.Together.Part uploadedAgain(Change change) {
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
        change.part().time(), upload(ranges, 0, chunks, write.mtime()));
  }

  /** The write of the chunks' bytes to these ranges. */
  private Mutation.WriteData upload(
      Ranges ranges, long shift, List<Chunk> chunks, Timestamp mtime) {
    List<Ranges.Range> places = ranges.within(0, Long.MAX_VALUE);
    List<BlockInfo> blocks =
        files.upload(
            session,
            chunks,
            places.stream()
                .map(place -> new ByteRange(place.from() + shift, place.bytes()))
                .toList());
    uploaded.addAll(blocks);
    List<Segment> extents = new ArrayList<>();
    int at = 0;
    for (BlockInfo block : blocks) {
      extents.addAll(FlushBatch.extents(places, at, block));
      at += block.logicalLength();
    }
    return new Mutation.WriteData(chunks.getFirst().inode(), extents, blocks, mtime);
  }

  /** The blocks that were uploaded since the last call are referenced now, or never will be. */
  void endUploads(boolean areReferenced) {
    uploaded.stream()
        .map(BlockInfo::block)
        .forEach(areReferenced ? session::retire : session::giveUp);
    uploaded.clear();
  }
}
