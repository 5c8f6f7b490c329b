package io.distfs.client.replay;

import io.distfs.client.behind.Foreseen;
import io.distfs.client.block.BlockBuffers;
import io.distfs.client.file.FileServices;
import io.distfs.client.journal.Backlog;
import io.distfs.client.journal.ReplayRecord.Change;
import io.distfs.client.journal.ReplayRecord.Chunk;
import io.distfs.client.journal.ReplayRecord.DirtyFile;
import io.distfs.client.namespace.DirtyOutcomes;
import io.distfs.client.rescue.Rescue;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.ByteRange;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.transport.Payload;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Turns the steps that a replay could not send into a loss, and saves their data. */
record BacklogRescue(FileServices files, DirtyOutcomes outcomes) {
  /** Returns when the loss is recorded, and the memory of the chunks is not needed any more. */
  void save(List<Step> lost, Backlog backlog) {
    FsException cause = new FsException(Errno.EIO, "a change did not reach the servers");
    if (!lost.isEmpty()) {
      files.ledger().addMountError(cause); // first: the journal is emptied even if the rest fails
    }
    List<Foreseen> changes = new ArrayList<>();
    List<Rescue.Unsent> contents = new ArrayList<>();
    Set<InodeId> failed = new LinkedHashSet<>();
    for (Step step : lost) {
      switch (step) {
        case Step.Queued(Change change) ->
            changes.add(new Foreseen(retain(change, backlog, contents), change.after(), 0));
        case Step.Buffered buffered -> contents.add(unsent(buffered, backlog));
        case Step.Reserved reserved -> {
          InodeId file = reserved.inode();
          failed.add(file);
          // It has no data, so the rescue does not list it.
          files.ledger().addUnsaved(file, 0, "an fallocate did not reach the servers");
        }
      }
    }
    contents.forEach(content -> failed.add(content.inode()));
    failed.forEach(file -> files.events().lostFile(file, cause));
    outcomes.report(changes, contents);
    files.rescue().awaitSaved();
  }

  /** Gives the rescue the data of a queued write. If chunks are missing, it gets the others. */
  private Mutation retain(Change change, Backlog backlog, List<Rescue.Unsent> contents) {
    if (!change.hasBlocks() || !(change.mutation() instanceof Mutation.WriteData write)) {
      return change.mutation();
    }
    List<Chunk> chunks = backlog.entries(change.chunks(), Chunk.class);
    if (chunks.size() == change.chunks().size()) {
      ByteBuffer[] bytes = files.transfer().bytesOf(chunks);
      int at = 0;
      for (BlockInfo block : write.blocks()) {
        files
            .rescue()
            .blocks()
            .add(block.block(), Payload.of(BlockBuffers.slice(bytes, at, block.logicalLength())));
        at += block.logicalLength();
      }
      return write;
    }
    for (Chunk chunk : chunks) {
      contents.add(unsent(new Step.Buffered(change.order(), List.of(chunk)), backlog));
    }
    return new Mutation.WriteData(write.inode(), List.of(), List.of(), write.mtime());
  }

  private Rescue.Unsent unsent(Step.Buffered step, Backlog backlog) {
    DirtyFile file = backlog.get(DirtyFile.key(step.inode()), DirtyFile.class);
    List<ByteRange> places = step.places();
    return new Rescue.Unsent(
        step.inode(),
        Math.max(file == null ? 0 : file.size(), places.getLast().end()),
        places,
        Payload.of(files.transfer().bytesOf(step.entries())),
        true,
        null,
        file == null ? null : file.owner());
  }
}
