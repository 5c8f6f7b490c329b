package io.distfs.client.file;

import io.distfs.client.content.CommittedContent;
import io.distfs.client.content.FileContent;
import io.distfs.client.content.FlushBatch;
import io.distfs.client.content.Ranges;
import io.distfs.client.meta.MetaSession;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.FileMap;
import io.distfs.shared.fs.InlineSegment;
import io.distfs.shared.fs.Segment;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Query;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The bytes that one file may have inside the metadata. A file that grows by small appends uses
 * them up again and again: what is there then moves into one block, as a compare-and-swap on the
 * content's version, so that the next appends are single commits again. {@link InlineRelocator}
 * usually does that ahead of need. Thread-safe; blocks its caller.
 */
final class InlineBudget {
  private static final Logger LOG = LoggerFactory.getLogger(InlineBudget.class);

  /** Appends up to this size are worth moving older inline data out of their way. */
  private static final int RELOCATE_FOR_BYTES_MAX = 32 << 10;

  private final FileParts parts;
  private final WriteCommands commands;
  private final InlineRelocator relocator;

  InlineBudget(FileParts parts, WriteCommands commands, InlineRelocator relocator) {
    this.parts = parts;
    this.commands = commands;
    this.relocator = relocator;
  }

  /** Whether the file has room for the batch, maybe made just now. */
  boolean makeRoom(FileContent file, FlushBatch batch) {
    relocator.queueUploaded(file);
    if (!hasRoom(file, batch)) {
      relocator.finish(file);
    }
    if (hasRoom(file, batch)) {
      return true;
    }
    if (batch.bytes() > RELOCATE_FOR_BYTES_MAX) {
      return false;
    }
    CommittedContent.Inline inline = file.ask(CommittedContent::knownInline);
    if (inline.segments().isEmpty()) {
      inline = fetchInline(file).orElse(inline);
    }
    return !inline.segments().isEmpty() && relocate(file, batch, inline);
  }

  private static boolean hasRoom(FileContent file, FlushBatch batch) {
    List<Ranges.Range> replaced = batch.isAppend() ? List.of() : batch.ranges();
    return file.ask(known -> known.inlineBytesBeside(replaced)) + batch.bytes()
        <= InlineSegment.BYTES_MAX;
  }

  /** Only under a write lease: among several writers the response would be stale at once. */
  private Optional<CommittedContent.Inline> fetchInline(FileContent file) {
    if (!parts.behind().leases().isHeld(file.inode())) {
      return Optional.empty();
    }
    try {
      FileMap map =
          ((Answer.Map) parts.metadata().query(new Query.GetInlineData(file.inode()))).map();
      file.told(known -> known.learned(map, 0));
      return Optional.of(
          new CommittedContent.Inline(
              map.attributes().content().version(),
              map.segments().stream().map(InlineSegment.class::cast).toList()));
    } catch (FsException e) {
      LOG.debug("inline data of inode {} stays unknown: {}", file.inode(), e.getMessage());
      return Optional.empty(); // the batch goes into a block
    }
  }

  private boolean relocate(FileContent file, FlushBatch batch, CommittedContent.Inline known) {
    MetaSession session = batch.session();
    InlineCopy copy;
    try {
      copy = relocator.copy(file, session, known.segments());
    } catch (FsException e) {
      // No room to move old data to: what is to be written now may still have its own.
      if (e.errno() == Errno.ENOSPC || (batch.isPatient() && e.errno() == Errno.ETIMEDOUT)) {
        return false;
      }
      throw e;
    }
    BlockInfo block = copy.block();
    List<Segment> extents = InlineCopy.merged(copy.replacing(known.segments()));
    try {
      commands.move(
          file,
          batch,
          new Mutation.RelocateData(file.inode(), known.version(), extents, List.of(block)));
      return true;
    } catch (FsException e) {
      session.giveUp(block.block());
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
