package io.distfs.client.file;

import io.distfs.client.content.FileContent;
import io.distfs.client.content.FlushBatch;
import io.distfs.client.meta.MetadataClient;
import io.distfs.client.rescue.RetainedBlocks;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Segment;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Result;
import java.util.ArrayList;
import java.util.List;

/**
 * The commands by which written bytes become part of a file, and what the file learns of their
 * outcome. Thread-safe; blocks its caller.
 */
final class WriteCommands {

  /** Retained blocks are committed early when they take one in so many bytes of the buffer. */
  private static final int RETAINED_SHARE = 4;

  private final FileParts parts;
  private final RetainedBlocks retained;
  private final ContentAhead ahead;

  WriteCommands(FileParts parts, RetainedBlocks retained) {
    this.retained = retained;
    this.parts = parts;
    this.ahead = new ContentAhead(parts);
  }

  /**
   * Puts segments of batches into their file, where they are written or behind its end.
   *
   * @param blocks those that the segments name
   */
  void write(
      FileContent file, List<FlushBatch> batches, List<Segment> segments, List<BlockInfo> blocks) {
    file.flushing(queue -> queue.sending(batches));
    FlushBatch batch = batches.getFirst();
    // A batch that takes several commands stays in the journal, whole, until its end.
    boolean isWhole =
        segments.stream().mapToLong(Segment::length).sum()
            == batches.stream().mapToLong(FlushBatch::bytes).sum();
    try {
      if (batch.isCopy() || !isWhole || !writeBehind(file, batches, segments, blocks)) {
        List<Long> chunks = isWhole ? FlushBatch.positions(batches) : List.of();
        parts
            .behind()
            .waitFor(List.of(file.inode()), () -> send(file, batch, segments, blocks, chunks));
      }
    } catch (FsException e) {
      if (MetadataClient.isRefusal(e)) {
        file.flushing(queue -> queue.refused(batches));
      }
      throw e;
    }
  }

  private boolean writeBehind(
      FileContent file, List<FlushBatch> batches, List<Segment> segments, List<BlockInfo> blocks) {
    batches.forEach(batch -> retain(batch, blocks)); // first: the change may end at once
    if (!ahead.write(file, batches, segments, blocks)) {
      retained.release(blocks);
      return false;
    }
    if (retained.bytes() >= parts.settings().writeBufferBytes() / RETAINED_SHARE) {
      var _ = parts.behind().push();
    }
    return true;
  }

  private void retain(FlushBatch batch, List<BlockInfo> blocks) {
    int at = 0;
    for (FlushBatch.Stored stored : batch.stored()) {
      BlockInfo block = stored.block();
      if (blocks.contains(block)) {
        retained.add(block.block(), batch.payload(at, block.logicalLength()));
      }
      at += block.logicalLength();
    }
  }

  /** As {@link #write} of a few bytes, if that takes no wait; else nothing happens. */
  boolean writeAtOnce(FileContent file, FlushBatch batch) {
    file.flushing(queue -> queue.sending(List.of(batch)));
    boolean isDone = ahead.write(file, List.of(batch), batch.inlineSegments(), List.of());
    if (!isDone) {
      file.flushing(queue -> queue.refused(List.of(batch)));
    }
    return isDone;
  }

  private void send(
      FileContent file,
      FlushBatch batch,
      List<Segment> segments,
      List<BlockInfo> blocks,
      List<Long> chunks) {
    Mutation write =
        batch.isAppend()
            ? new Mutation.AppendData(file.inode(), segments, blocks, file.modifiedAt())
            : new Mutation.WriteData(
                file.inode(), segments, blocks, file.modifiedAt(), batch.replacedBy(segments));
    long asked = parts.clock().nanos();
    switch (await(file, batch, write, chunks)) {
      case Result.Changed changed -> put(file, changed.attributes(), segments, blocks, asked);
      case Result.Appended appended -> {
        file.flushing(queue -> queue.landed(batch, appended.offset()));
        put(file, appended.attributes(), placed(segments, appended.offset()), blocks, asked);
      }
      case Result other -> throw unexpected(other);
    }
  }

  /** Has bytes of a file lie elsewhere. EAGAIN if its content has changed since that version. */
  void move(FileContent file, FlushBatch batch, Mutation.RelocateData move) {
    parts
        .behind()
        .waitFor(
            List.of(file.inode()),
            () -> {
              long asked = parts.clock().nanos();
              Result result = await(file, batch, move);
              if (!(result instanceof Result.Changed changed)) {
                throw unexpected(result);
              }
              file.told(
                  known -> known.relocated(changed.attributes(), move.segments(), move.blocks()));
              parts.attributes().learned(changed.attributes(), asked);
            });
  }

  /** Carries out a command for a batch. */
  Result await(FileContent file, FlushBatch batch, Mutation command) {
    return await(file, batch, command, List.of());
  }

  private Result await(FileContent file, FlushBatch batch, Mutation command, List<Long> chunks) {
    if (parts.behind().isFollowed(file.inode())) {
      // The servers are about to have attributes of a predicted version, without the held changes.
      parts.attributes().invalidate(file.inode());
    }
    String what = "write to " + file.inode();
    return batch.isPatient()
        ? parts.metadata().awaitPatiently(batch.session().submitPatiently(command, chunks), what)
        : parts.metadata().await(batch.session().submit(command), what);
  }

  /** The file first: whoever learns of the attributes earlier takes its map for out of date. */
  private void put(
      FileContent file,
      Attributes attributes,
      List<Segment> segments,
      List<BlockInfo> blocks,
      long asked) {
    file.told(known -> known.committed(attributes, segments, blocks));
    parts.attributes().learned(attributes, asked);
  }

  /** Appended segments where they lie behind that end. */
  static List<Segment> placed(List<Segment> segments, long offset) {
    List<Segment> placed = new ArrayList<>(segments.size());
    segments.forEach(segment -> placed.add(segment.movedTo(offset + segment.offset())));
    return placed;
  }

  private static FsException unexpected(Result result) {
    return new FsException(Errno.EPROTO, "unexpected result of a write: " + result);
  }
}
