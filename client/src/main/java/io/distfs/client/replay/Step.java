package io.distfs.client.replay;

import io.distfs.client.journal.Backlog;
import io.distfs.client.journal.ReplayRecord.Append;
import io.distfs.client.journal.ReplayRecord.Change;
import io.distfs.client.journal.ReplayRecord.Chunk;
import io.distfs.client.journal.ReplayRecord.Entry;
import io.distfs.client.journal.ReplayRecord.Reservation;
import io.distfs.client.journal.StateJournal;
import io.distfs.shared.fs.ByteRange;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** One change of a replay, which is applied whole or not at all. Immutable. */
sealed interface Step {
  /** Its place in the order of the replay. */
  long order();

  /** Its journal entries. */
  List<? extends Entry> entries();

  /** Its subject. */
  InodeId inode();

  /** A change of the write-behind queue. */
  record Queued(Change change) implements Step {
    @Override
    public long order() {
      return change.order();
    }

    @Override
    public List<Change> entries() {
      return List.of(change);
    }

    @Override
    public InodeId inode() {
      return change.after().getFirst().inode();
    }
  }

  /** A fallocate(2) that was not sent. */
  record Reserved(long order, Reservation reservation) implements Step {
    @Override
    public List<Reservation> entries() {
      return List.of(reservation);
    }

    @Override
    public InodeId inode() {
      return reservation.allocate().inode();
    }

    /** What is left after so many bytes; null if nothing. */
    @Nullable Reserved after(long bytes) {
      Mutation.Allocate all = reservation.allocate();
      var rest =
          new Mutation.Allocate(
              inode(), all.mode(), all.offset() + bytes, all.length() - bytes, 0, all.mtime());
      return rest.length() == 0
          ? null
          : new Reserved(order, new Reservation(reservation.position(), rest));
    }
  }

  /**
   * Bytes of the write buffer that fit into one block.
   *
   * @param entries of one file and one kind, in ascending order of their bytes
   */
  record Buffered(long order, List<Chunk> entries) implements Step {
    private static final int CHUNKS_MAX = Extent.BLOCK_BYTES_MAX / StateJournal.CHUNK_BYTES;

    @Override
    public InodeId inode() {
      return entries.getFirst().inode();
    }

    boolean isAppend() {
      return entries.getFirst().append() != null;
    }

    boolean needsMerge() {
      return entries.getFirst().needsMerge();
    }

    /** How far behind what their ranges say the bytes are expected to lie. */
    long shift() {
      Append append = entries.getLast().append();
      return append == null ? 0 : append.offset();
    }

    /** Where the bytes lie in the file; for an append, where they are expected to. */
    List<ByteRange> places() {
      return entries.stream()
          .flatMap(chunk -> chunk.ranges().stream())
          .map(range -> new ByteRange(range.offset() + shift(), range.length()))
          .toList();
    }

    /** Whether the file's next chunk can be committed with these. */
    private static boolean takes(List<Chunk> group, Chunk next) {
      Chunk first = group.getFirst();
      return pieceOf(first) == pieceOf(next)
          && first.needsMerge() == next.needsMerge()
          && group.size() < CHUNKS_MAX
          && group.stream().noneMatch(chunk -> chunk.base() == next.base())
          && group.stream().mapToInt(chunk -> chunk.ranges().size()).sum() + next.ranges().size()
              <= Mutation.SEGMENTS_MAX;
    }

    private static long pieceOf(Chunk chunk) {
      return chunk.append() == null ? 0 : chunk.append().first();
    }
  }

  /**
   * All steps of a backlog. Changes keep the order of the queue. A file's buffered bytes follow its
   * queued content: at its barrier if it is closed, and otherwise at the end.
   */
  static List<Step> allOf(Backlog backlog) {
    List<Step> steps = new ArrayList<>();
    backlog.all(Change.class).forEach(change -> steps.add(new Queued(change)));
    for (Reservation one : backlog.all(Reservation.class)) {
      steps.add(new Reserved(backlog.orderOfChunks(one.allocate().inode()), one));
    }
    for (List<Chunk> group : groups(backlog.bufferedChunks())) {
      steps.add(
          new Buffered(
              backlog.orderOfChunks(group.getFirst().inode()),
              group.stream().sorted(Comparator.comparingLong(Chunk::base)).toList()));
    }
    steps.sort(Comparator.comparingLong(Step::order)); // stable
    return steps;
  }

  /** Of two chunks for the same bytes, the later one was begun after the other had left. */
  private static List<List<Chunk>> groups(List<Chunk> chunks) {
    List<List<Chunk>> groups = new ArrayList<>();
    Map<InodeId, List<Chunk>> newest = new HashMap<>();
    for (Chunk chunk : chunks) {
      List<Chunk> group = newest.get(chunk.inode());
      if (group == null || !Buffered.takes(group, chunk)) {
        group = new ArrayList<>();
        groups.add(group);
        newest.put(chunk.inode(), group);
      }
      group.add(chunk);
    }
    return groups;
  }
}
