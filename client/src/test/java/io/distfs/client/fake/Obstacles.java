package io.distfs.client.fake;

import io.distfs.rules.query.SpaceNeed;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.InlineSegment;
import io.distfs.shared.fs.Segment;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Query;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * What tests put in front of the rules: refusals, and limits low enough to be met with little data.
 * Guarded by its cluster's lock.
 *
 * <p>As a leader does, it refuses a change by putting one in its place that the rules refuse: so
 * the number of the command is used up, and a repetition has the same outcome. Changes that go
 * together are all measured against the state before the first.
 */
final class Obstacles {
  // Little is done at once, so that clients have to go on.
  private static final int CLONED_SEGMENTS_MAX = 3;
  private static final int ALLOCATED_BYTES_MAX = 20_000;

  /** One byte more than a file may have inline. */
  private static final List<Segment> TOO_MUCH_INLINE =
      List.of(
          new InlineSegment(0, ByteString.wrap(new byte[InlineSegment.BYTES_MAX])),
          new InlineSegment(InlineSegment.BYTES_MAX, ByteString.wrap(new byte[1])));

  /** What clients are told is free; negative as long as the leader does not know it. */
  long spareBytes = 1 << 30;

  boolean overwriting;

  /** Unlike the limit of the rules, it counts what a write replaces too. */
  int inlineBytesMax = Integer.MAX_VALUE;

  int cutsMax = Integer.MAX_VALUE;
  Predicate<Mutation.WriteData> refusal = _ -> false;

  private final MemoryState state;

  Obstacles(MemoryState state) {
    this.state = state;
  }

  /** The answer to who asks for room. */
  Answer room(SpaceNeed need) {
    return overwriting
        ? new Answer.Refused(Errno.ENOSPC)
        : new Answer.Room(spareBytes, need.newBytes());
  }

  /** What the rules are given for a change: mostly itself. */
  Mutation inPlaceOf(Mutation mutation) {
    return switch (mutation) {
      case Mutation.WriteData write -> Objects.requireNonNullElse(refused(write), write);
      case Mutation.AppendData append ->
          Objects.requireNonNullElse(refused(placed(append)), append);
      case Mutation.SetAttributes set when cutsTooMuch(set) -> tooBig(set.inode());
      case Mutation.Allocate allocate -> bounded(allocate);
      case Mutation.CloneRange clone -> bounded(clone);
      case Mutation.Together together ->
          new Mutation.Together(
              together.parts().stream()
                  .map(part -> new Mutation.Together.Part(part.time(), inPlaceOf(part.mutation())))
                  .toList(),
              together.flush(),
              together.over());
      case Mutation.Redo redo ->
          new Mutation.Redo(
              redo.steps().stream()
                  .map(
                      step ->
                          new Mutation.Redo.Step(
                              step.time(), inPlaceOf(step.mutation()), step.unchanged()))
                  .toList());
      default -> mutation;
    };
  }

  private @Nullable Mutation refused(Mutation.WriteData write) {
    InodeId inode = write.inode();
    int cuts =
        write.segments().stream()
            .mapToInt(one -> state.segments(inode, one.offset(), one.length()).size())
            .sum();
    if (cuts > cutsMax || lacksInlineRoom(inode, write.segments())) {
      return tooBig(inode);
    }
    return refusal.test(write) ? invalid(inode) : null;
  }

  private Mutation.WriteData placed(Mutation.AppendData append) {
    long end = measure(append.inode(), Attributes::size);
    List<Segment> segments =
        append.segments().stream().map(one -> one.movedTo(end + one.offset())).toList();
    return new Mutation.WriteData(append.inode(), segments, append.blocks(), append.mtime());
  }

  private boolean cutsTooMuch(Mutation.SetAttributes set) {
    Long size = set.change().size();
    return size != null
        && state.segments(set.inode(), size, Long.MAX_VALUE - size).size() > cutsMax;
  }

  private boolean lacksInlineRoom(InodeId inode, List<Segment> segments) {
    int bytes =
        segments.stream().filter(InlineSegment.class::isInstance).mapToInt(Segment::length).sum();
    return bytes > 0
        && bytes + measure(inode, file -> file.content().inlineBytes()) > inlineBytesMax;
  }

  /** Zero of a file that is not there, as one made by the same command. */
  private long measure(InodeId inode, ToLongFunction<Attributes> what) {
    return state.answer(new Query.GetAttributes(inode)) instanceof Answer.Node node
        ? what.applyAsLong(node.attributes())
        : 0;
  }

  private Mutation bounded(Mutation.Allocate wish) {
    if (spareBytes < 0 && (wish.mode() & Mutation.Allocate.PUNCH_HOLE) == 0) {
      return new Mutation.NotYet();
    }
    long length = Math.min(wish.length(), ALLOCATED_BYTES_MAX);
    long spare = Math.max(0, spareBytes) + state.facts().reservedBytes();
    return new Mutation.Allocate(
        wish.inode(), wish.mode(), wish.offset(), length, spare, wish.mtime());
  }

  private Mutation bounded(Mutation.CloneRange wish) {
    List<Segment> pieces = state.segments(wish.source(), wish.sourceOffset(), wish.length());
    for (int i = 0; i < pieces.size(); i++) {
      if (i == CLONED_SEGMENTS_MAX || lacksInlineRoom(wish.target(), pieces.subList(0, i + 1))) {
        return shortened(wish, pieces.get(i).offset() - wish.sourceOffset());
      }
    }
    return wish;
  }

  private static Mutation shortened(Mutation.CloneRange wish, long length) {
    if (length <= 0) {
      return tooBig(wish.target());
    }
    return new Mutation.CloneRange(
        wish.source(),
        wish.sourceOffset(),
        wish.target(),
        wish.targetOffset(),
        length,
        wish.mtime());
  }

  /** Ends in E2BIG. */
  private static Mutation tooBig(InodeId inode) {
    return new Mutation.WriteData(inode, TOO_MUCH_INLINE, List.of(), Timestamp.EPOCH);
  }

  /** Ends in EINVAL. */
  private static Mutation invalid(InodeId inode) {
    return new Mutation.WriteData(inode, List.of(), List.of(), Timestamp.EPOCH);
  }
}
