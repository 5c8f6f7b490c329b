package io.distfs.client.file;

import io.distfs.client.call.Waiting;
import io.distfs.client.content.FileContent;
import io.distfs.client.content.FlushBatch;
import io.distfs.client.meta.MetadataClient;
import io.distfs.client.rescue.RetainedBlocks;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Segment;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Makes one batch of written bytes durable: inside the metadata if it is small and fits, else in a
 * block. Thread-safe; blocks its caller.
 */
final class BatchCommitter {

  private final FileParts parts;
  private final WriteCommands commands;
  private final InlineBudget budget;
  private final InlineRelocator relocator;
  private final BlockUpload blocks;
  private final InlineRoom inlineRoom;

  BatchCommitter(
      FileParts parts,
      SpaceWait space,
      RoomGate room,
      RetainedBlocks retained,
      InlineRelocator relocator) {
    this.relocator = relocator;
    this.parts = parts;
    this.commands = new WriteCommands(parts, retained);
    this.budget = new InlineBudget(parts, commands, relocator);
    this.blocks = new BlockUpload(parts, space, room);
    this.inlineRoom = new InlineRoom(parts.clock());
  }

  /** Makes a dirty change of a batch if that takes no wait; else nothing happens. */
  boolean commitAtOnce(FileContent file, FlushBatch batch) {
    relocator.queueUploaded(file);
    return batch.turn().isDone() && isSmall(batch) && commands.writeAtOnce(file, batch);
  }

  private boolean isSmall(FlushBatch batch) {
    return batch.bytes() <= parts.inlineBytesMax()
        && batch.ranges().size() <= Mutation.SEGMENTS_MAX
        && inlineRoom.isThere();
  }

  /** Returns when the batch is committed, or is a dirty change. */
  void commit(FileContent file, FlushBatch batch) {
    if (isSmall(batch)) {
      Waiting.until(batch.turn());
      if (budget.makeRoom(file, batch) && commitInline(file, batch)) {
        return;
      }
      blocks.upload(file, batch);
    } else {
      blocks.upload(file, batch);
      Waiting.until(batch.turn());
    }
    commitStored(file, batch);
  }

  private boolean commitInline(FileContent file, FlushBatch batch) {
    try {
      commands.write(file, List.of(batch), batch.inlineSegments(), List.of());
      inlineRoom.taken();
      return true;
    } catch (FsException e) {
      if (e.errno() == Errno.E2BIG) {
        inlineRoom.refused();
        return false;
      }
      throw e;
    }
  }

  /**
   * Commits a batch whose turn it is, and in the same command what has come to the servers behind
   * it meanwhile: a stream of blocks would wait for a commit each.
   */
  private void commitStored(FileContent file, FlushBatch batch) {
    if (batch.outcome() == null) {
      commitTogether(file, file.storedFrom(batch));
    }
    FsException failure = Objects.requireNonNull(batch.outcome()).failure();
    if (failure != null) {
      throw failure;
    }
  }

  private void commitTogether(FileContent file, List<FlushBatch> batches) {
    FsException failure = null;
    try {
      writeStored(file, batches);
    } catch (FsException e) {
      if (batches.size() > 1 && MetadataClient.isRefusal(e)) {
        // Maybe for one of the blocks only: each has to be judged alone, the others at their turn.
        commitTogether(file, batches.subList(0, 1));
        return;
      }
      FlushBatch first = batches.getFirst();
      // What is appended replaces nothing.
      failure = e.errno() == Errno.E2BIG && !first.isAppend() ? writeOverPieces(file, first) : e;
    } catch (RuntimeException e) {
      failure = new FsException(Errno.EIO, "commit to inode " + file.inode() + ": " + e, e);
    }
    for (FlushBatch batch : batches) {
      letGo(batch, failure);
    }
    FsException known = failure;
    file.flushing(queue -> queue.ended(batches, known));
  }

  /** The blocks belong to the file now, or to nobody. */
  private void letGo(FlushBatch batch, @Nullable FsException failure) {
    // Of several commands the first ones may have been carried out.
    boolean unnamed =
        failure != null
            && MetadataClient.isRefusal(failure)
            && batch.segments() <= Mutation.SEGMENTS_MAX;
    for (FlushBatch.Stored each : batch.stored()) {
      if (unnamed) {
        parts.blocks().abandon(batch.session(), each.block());
      } else if (failure != null) {
        batch.session().giveUp(each.block().block());
      } else {
        batch.session().retire(each.block().block());
      }
    }
  }

  private void writeStored(FileContent file, List<FlushBatch> batches) {
    List<Segment> extents = new ArrayList<>();
    List<BlockInfo> named = new ArrayList<>();
    for (FlushBatch batch : batches) {
      for (FlushBatch.Stored each : batch.stored()) {
        // Never so of several batches, nor of an append, whose bytes are one range.
        if (extents.size() + each.extents().size() > Mutation.SEGMENTS_MAX) {
          commands.write(file, batches, List.copyOf(extents), List.copyOf(named));
          extents.clear();
          named.clear();
        }
        extents.addAll(each.extents());
        named.add(each.block());
      }
    }
    commands.write(file, batches, extents, named);
  }

  /** Where what a batch replaces lies in more pieces than one command cuts. Null if it succeeds. */
  private @Nullable FsException writeOverPieces(FileContent file, FlushBatch batch) {
    Function<Mutation, Result> send = step -> commands.await(file, batch, step);
    try {
      parts
          .behind()
          .waitFor(
              List.of(file.inode()),
              () -> {
                for (FlushBatch.Stored each : batch.stored()) {
                  PiecewiseCut.clear(file.inode(), each.extents(), batch.written().time(), send);
                }
                writeStored(file, List.of(batch));
              });
      return null;
    } catch (FsException e) {
      return e;
    }
  }
}
