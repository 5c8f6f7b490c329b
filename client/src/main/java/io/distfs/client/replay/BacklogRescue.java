package io.distfs.client.replay;

import io.distfs.client.behind.Foreseen;
import io.distfs.client.file.FileServices;
import io.distfs.client.journal.Backlog;
import io.distfs.client.journal.ReplayRecord.Change;
import io.distfs.client.journal.ReplayRecord.Chunk;
import io.distfs.client.journal.ReplayRecord.DirtyFile;
import io.distfs.client.namespace.DirtyOutcomes;
import io.distfs.client.rescue.Rescue;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.ByteRange;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.transport.Payload;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Turns the steps that a replay could not send into a loss, and saves their data. */
record BacklogRescue(FileServices files, DirtyOutcomes outcomes) {
  /** Returns when the loss is recorded, and the memory of the chunks is not needed any more. */
  void save(List<Step> lost, Backlog backlog) {
    List<Foreseen> changes = new ArrayList<>();
    List<Rescue.Unsent> contents = new ArrayList<>();
    Set<InodeId> failed = new LinkedHashSet<>();
    for (Step step : lost) {
      switch (step) {
        case Step.Queued(Change change) ->
            changes.add(new Foreseen(retain(change, backlog, contents), change.after(), 0));
        case Step.Buffered buffered -> contents.add(unsent(buffered, backlog));
        case Step.Reserved reserved -> failed.add(reserved.reservation().allocate().inode());
      }
    }
    contents.forEach(content -> failed.add(content.inode()));
    FsException cause = new FsException(Errno.EIO, "written data did not reach the servers");
    for (InodeId file : failed) {
      files.events().lostFile(file, cause);
      files.ledger().addMountError(cause);
    }
    outcomes.report(changes, contents);
    files.rescue().awaitSaved();
  }

  /** Gives the rescue the data of a queued write. If chunks are missing, it gets the others. */
  private Mutation retain(Change change, Backlog backlog, List<Rescue.Unsent> contents) {
    if (!change.hasBlocks() || !(change.mutation() instanceof Mutation.WriteData write)) {
      return change.mutation();
    }
    Map<BlockId, ByteBuffer[]> blocks = StepCommands.blocksOf(change, files.transfer(), backlog);
    blocks.forEach((block, bytes) -> files.rescue().blocks().add(block, Payload.of(bytes)));
    if (!blocks.isEmpty()) {
      return write;
    }
    for (Chunk chunk : backlog.entries(change.chunks(), Chunk.class)) {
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
