package io.distfs.client.file;

import io.distfs.client.journal.InheritedState;
import io.distfs.client.journal.ReplayRecord;
import io.distfs.client.journal.StateRecord;
import io.distfs.client.meta.MetaSession;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.ByteRange;
import io.distfs.shared.id.InodeId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Passes open files and their errors between processes. Asks no server. Not part of the supported
 * API.
 */
public final class FileTransfer {
  private final FileComponents files;
  private final FileEvents events;
  private final BlockUpload blocks;

  FileTransfer(FileComponents files, FileEvents events) {
    this.files = files;
    this.events = events;
    this.blocks = new BlockUpload(files.parts(), files.space(), files.room());
  }

  /** Continues with a predecessor's errors, before any file is reopened. */
  public void inherit(InheritedState left) {
    files.parts().ledger().inherit(left);
    left.all(ReplayRecord.Chunk.class).forEach(chunk -> files.pool().inherit(chunk.index()));
  }

  /** The written bytes of journaled chunks, in this order. Valid while their records exist. */
  public ByteBuffer[] bytesOf(List<ReplayRecord.Chunk> chunks) {
    List<ByteBuffer> views = new ArrayList<>();
    for (ReplayRecord.Chunk chunk : chunks) {
      ByteBuffer memory = files.pool().memoryOf(chunk.index());
      for (ByteRange range : chunk.ranges()) {
        views.add(memory.slice((int) (range.offset() - chunk.base()), (int) range.length()));
      }
    }
    return views.toArray(ByteBuffer[]::new);
  }

  /**
   * Stores the bytes of journaled chunks, and returns the blocks in order. Waits out any outage.
   *
   * @param places where the bytes are expected to lie in the file
   */
  public List<BlockInfo> upload(
      MetaSession session, List<ReplayRecord.Chunk> chunks, List<ByteRange> places) {
    // All calls wait for it, so it is not held back to share a request.
    return files
        .parts()
        .metadata()
        .uplink()
        .demand()
        .during(() -> blocks.upload(session, chunks.getFirst().inode(), places, bytesOf(chunks)));
  }

  /** Registers a predecessor's open, whether or not the file still has a name. */
  public OpenDescriptor reopen(
      StateRecord.Open open, StateRecord.ErrorCursor errors, StateRecord.LossCursor losses) {
    OpenDescriptor descriptor =
        new OpenDescriptor(files.open().acquire(open.inode()), files.parts());
    boolean _ = files.open().validate(open.inode(), 1, open.wasLive() ? 1 : 0);
    descriptor.inherit(errors, losses);
    descriptor.foundIn(open.directory());
    return descriptor;
  }

  /** See {@link StateRecord.Open#wasLive}. */
  public boolean wasLive(InodeId inode) {
    return files.open().wasLive(inode);
  }

  /** Whether an open file has lost changes. */
  public boolean hasLostChanges(InodeId inode) {
    OpenInode file = files.open().find(inode);
    return file != null && file.errors().now() > 0;
  }

  /** Turns a dead predecessor's mark into a loss. */
  public void lose(StateRecord.Dirty dirty) {
    files.parts().ledger().loseMarked(dirty, cause -> events.lostFile(dirty.inode(), cause));
  }

  /** Starts to send all that is buffered or queued. Does not block. */
  public void flushSoon() {
    files.buffered().flushSoon();
    var _ = files.parts().behind().push();
  }

  /**
   * Whether nothing is uncommitted, no relocation is about to queue a change, and no closed file is
   * about to record its failure.
   */
  public boolean isSettled() {
    return files.relocator().isIdle()
        && files.parts().metadata().replays().isOpen()
        && !files.parts().ledger().hasMarks()
        && files.closed().isSettled();
  }

  /** See {@link Redelivery#pause}. */
  public boolean pauseRedelivery() {
    return files.redelivery().pause();
  }

  /** Undoes {@link #pauseRedelivery}. */
  public void resumeRedelivery() {
    files.redelivery().proceed();
  }
}
