package io.distfs.client.file;

import io.distfs.client.block.BlockFormat;
import io.distfs.client.content.CommittedContent;
import io.distfs.client.content.FileContent;
import io.distfs.client.content.FlushBatch;
import io.distfs.client.content.Ranges;
import io.distfs.client.meta.MetaSession;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.InlineSegment;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.transport.Payload;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The bytes that one file may have inside the metadata. A file that grows by small appends uses
 * them up again and again: what is there then moves into one block, as a compare-and-swap on the
 * content's version, so that the next appends are single commits again. Thread-safe; blocks its
 * caller.
 */
final class InlineBudget {
  /** Appends up to this size are worth moving older inline data out of their way. */
  private static final int RELOCATE_FOR_BYTES_MAX = 32 << 10;

  private final FileParts parts;
  private final WriteCommands commands;
  private final SettingsCache settings;

  InlineBudget(FileParts parts, WriteCommands commands) {
    this.parts = parts;
    this.commands = commands;
    this.settings = new SettingsCache(parts);
  }

  /** Whether the file has room for the batch, maybe made just now. */
  boolean makeRoom(FileContent file, FlushBatch batch) {
    List<Ranges.Range> replaced = batch.isAppend() ? List.of() : batch.ranges();
    long beside = file.ask(known -> known.inlineBytesBeside(replaced));
    if (beside + batch.bytes() <= InlineSegment.BYTES_MAX) {
      return true;
    }
    CommittedContent.Inline inline = file.ask(CommittedContent::knownInline);
    return batch.bytes() <= RELOCATE_FOR_BYTES_MAX
        && !inline.segments().isEmpty()
        && relocate(file, batch, inline);
  }

  private boolean relocate(FileContent file, FlushBatch batch, CommittedContent.Inline known) {
    MetaSession session = batch.session();
    int count = Math.min(known.segments().size(), Mutation.SEGMENTS_MAX);
    List<ByteBuffer> views = new ArrayList<>();
    Ranges ranges = new Ranges();
    for (InlineSegment segment : known.segments().subList(0, count)) {
      views.add(segment.data().asBuffer());
      ranges.add(segment.offset(), segment.end());
    }
    BlockInfo block;
    try (Payload payload = Payload.of(views.toArray(ByteBuffer[]::new))) {
      var hint = parts.hint(file.inode(), known.segments().getFirst().offset());
      block =
          parts
              .blocks()
              .write(
                  session,
                  payload,
                  hint,
                  new BlockFormat(BlockFormat.of(settings.of(file)).codec(), false));
    } catch (FsException e) {
      // No room to move old data to: what is to be written now may still have its own.
      if (e.errno() == Errno.ENOSPC || (batch.isPatient() && e.errno() == Errno.ETIMEDOUT)) {
        return false;
      }
      throw e;
    }
    var extents = FlushBatch.extents(ranges.within(0, Long.MAX_VALUE), 0, block);
    try {
      commands.move(
          file,
          batch,
          new Mutation.RelocateData(file.inode(), known.version(), extents, List.of(block)));
      return true;
    } catch (FsException e) {
      // Another client changed the file meanwhile; its data stays where it is.
      if (e.errno() == Errno.EAGAIN) {
        return false;
      }
      throw e;
    } finally {
      session.retire(block.block());
    }
  }
}
