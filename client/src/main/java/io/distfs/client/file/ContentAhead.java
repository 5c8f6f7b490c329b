package io.distfs.client.file;

import io.distfs.client.behind.Foreseen;
import io.distfs.client.behind.WriteBehind;
import io.distfs.client.content.FileContent;
import io.distfs.client.content.FlushBatch;
import io.distfs.rules.inode.NewAttributes;
import io.distfs.rules.inode.NewContent;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.fs.InlineSegment;
import io.distfs.shared.fs.Segment;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.message.Mutation;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Changes the content of files before the servers hear of it, where it is known what that replaces.
 * From then on it counts as the file's here. Thread-safe; waits for no server.
 */
final class ContentAhead {
  /** So many segments a change may cut however full its entry of the log is. */
  static final int CUTS_MAX = 64;

  /** Larger files are truncated synchronously, which frees their space sooner. */
  static final int RESIZED_BYTES_MAX = Extent.BLOCK_BYTES_MAX;

  private final FileParts parts;
  private final WriteBehind behind;

  ContentAhead(FileParts parts) {
    this.parts = parts;
    this.behind = parts.behind();
  }

  /**
   * Makes a dirty change of written bytes whose turn it is; false if they need a command that is
   * waited for.
   *
   * @param blocks those that the segments name, which are on the servers
   */
  boolean write(
      FileContent file, List<FlushBatch> batches, List<Segment> segments, List<BlockInfo> blocks) {
    return behind.atomically(() -> writeIfLeased(file, batches, segments, blocks));
  }

  private boolean writeIfLeased(
      FileContent file, List<FlushBatch> batches, List<Segment> segments, List<BlockInfo> blocks) {
    FlushBatch batch = batches.getFirst();
    FileContent.Told told = file.lastTold();
    if (told == null
        || !behind.isOn()
        || !batch.session().alive()
        || !behind.leases().mayFlush(file.inode())
        || file.reservations().isPending()) {
      return false;
    }
    Attributes last = told.attributes();
    List<Segment> placed =
        batch.isAppend() ? WriteCommands.placed(segments, last.size()) : segments;
    return write(
        file,
        batches,
        last,
        new Mutation.WriteData(file.inode(), placed, blocks, file.modifiedAt()));
  }

  private boolean write(
      FileContent file, List<FlushBatch> batches, Attributes last, Mutation.WriteData write) {
    FlushBatch batch = batches.getFirst();
    long asked = parts.clock().nanos();
    Attributes believed = parts.attributes().known(file.inode());
    Attributes before = believed == null ? last : believed;
    List<Segment> segments = write.segments();
    List<Segment> old = replaced(file, segments);
    if (old == null || before.content().version() != last.content().version()) {
      return false;
    }
    Timestamp now = Timestamp.max(before.times().ctime(), file.writtenAt());
    Attributes after = NewContent.written(before, old, segments, write.mtime(), now);
    if (after.content().inlineBytes() > InlineSegment.BYTES_MAX
        || !behind.add(
            new Foreseen(write, List.of(after), batch.written().sinceNanos()),
            FlushBatch.positions(batches))) {
      return false;
    }
    batches.forEach(FlushBatch::noteQueued);
    if (batch.isAppend()) {
      file.flushing(queue -> queue.landed(batch, before.size()));
    }
    file.told(known -> known.committed(after, segments, write.blocks()));
    if (believed == null || !parts.attributes().lacksCapability(file.inode())) {
      parts.attributes().invalidate(file.inode()); // only the content is certain
    }
    tell(after, asked);
    return true;
  }

  /** Null if they are not known, or too many. */
  private static @Nullable List<Segment> replaced(FileContent file, List<Segment> written) {
    List<Segment> old = new ArrayList<>();
    for (Segment segment : written) {
      List<Segment> under =
          file.ask(known -> known.segments(segment.offset(), segment.end())).orElse(null);
      if (under == null || old.size() + under.size() > CUTS_MAX) {
        return null;
      }
      for (Segment one : under) {
        if (old.isEmpty() || old.getLast().offset() != one.offset()) {
          old.add(one);
        }
      }
    }
    return old;
  }

  /** truncate(2) of a file with an empty buffer; null if the servers have to be asked. */
  @Nullable Attributes resize(FileContent file, Mutation.SetAttributes wish, long size) {
    long asked = parts.clock().nanos();
    Attributes before = parts.attributes().known(file.inode());
    if (before == null
        || before.size() > RESIZED_BYTES_MAX
        || !behind.leases().mayChange(file.inode())
        || !NewAttributes.isCertainCut(before, wish.change())
        || !parts.attributes().lacksCapability(file.inode())) {
      return null;
    }
    file.told(known -> known.learned(before));
    List<Segment> old = file.ask(known -> known.segments(size, Long.MAX_VALUE)).orElse(null);
    if (old == null || old.size() > CUTS_MAX || mayHaveReservations(before, old)) {
      return null;
    }
    Attributes after = NewContent.resized(before, old, size, behind.now(before));
    if (!behind.add(new Foreseen(wish, List.of(after), asked))) {
      return null;
    }
    file.told(known -> known.cleared(after, size, Long.MAX_VALUE));
    tell(after, asked);
    return after;
  }

  /** Maps do not show reserved space; it is what known segments leave of the allocated bytes. */
  private static boolean mayHaveReservations(Attributes file, List<Segment> known) {
    long inBlocks =
        known.stream().filter(Extent.class::isInstance).mapToLong(Segment::length).sum();
    return file.content().allocatedBytes() != file.content().inlineBytes() + inBlocks;
  }

  private void tell(Attributes after, long askedNanos) {
    parts.metadata().ownContents().made(after);
    parts.attributes().learned(after, askedNanos);
  }
}
