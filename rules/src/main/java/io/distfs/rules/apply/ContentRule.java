package io.distfs.rules.apply;

import io.distfs.rules.row.BlockRecord;
import io.distfs.rules.row.Inode;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.Limits;
import io.distfs.rules.row.MovedUploads;
import io.distfs.rules.row.NamedBlocks;
import io.distfs.rules.row.Refusal;
import io.distfs.rules.row.SegmentScan;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.fs.InlineSegment;
import io.distfs.shared.fs.Segment;
import io.distfs.shared.fs.SegmentDigest;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Result;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Data into, within and out of a regular file's segment map. Stateless. */
final class ContentRule {
  /** For as long other mounts may believe old attributes. */
  private static final long RECENT_SECONDS = 1;

  private ContentRule() {}

  static Result write(Transition transition, Mutation.WriteData wish) {
    Inode inode = regular(transition, wish.inode());
    if (wish.replaces() != null) {
      requireUnchanged(transition, inode, wish.segments(), wish.replaces());
    }
    replace(transition, inode, wish.segments(), wish.blocks());
    inode.size = Math.max(inode.size, wish.segments().getLast().end());
    Privileges.dropCapability(transition, inode);
    inode.mtime = wish.mtime();
    inode.ctime = changedAt(transition, inode);
    Contents.changed(transition, inode);
    return new Result.Changed(inode.attributes());
  }

  /** Not EAGAIN, after which a client sends the same write again. */
  private static void requireUnchanged(
      Transition transition, Inode inode, List<Segment> ranges, long expected) {
    Refusal.when(transition.level() < Level.SAFE_DEFAULTS, Errno.EOPNOTSUPP);
    checkOrder(ranges);
    Refusal.when(ranges.getLast().end() > inode.size, Errno.EEXIST);
    SegmentDigest digest = new SegmentDigest();
    for (Segment range : ranges) {
      try (SegmentScan scan =
          new SegmentScan(transition.transaction(), inode, range.offset(), range.end())) {
        for (Segment old = scan.next(); old != null; old = scan.next()) {
          digest.add(withoutAlias(transition, old), range.offset(), range.end());
        }
      }
    }
    Refusal.when(digest.value() != expected, Errno.EEXIST);
  }

  /** As a file map shows it. */
  private static Segment withoutAlias(Transition transition, Segment segment) {
    if (segment instanceof Extent extent) {
      BlockId original = transition.records().referenced(extent.block()).info().block();
      return new Extent(extent.offset(), extent.length(), original, extent.blockOffset());
    }
    return segment;
  }

  /** Puts data where the file ends now: what several sessions append never overlaps. */
  static Result append(Transition transition, Mutation.AppendData wish) {
    Inode inode = regular(transition, wish.inode());
    long offset = inode.size;
    List<Segment> segments = placed(wish.segments(), offset);
    replace(transition, inode, segments, wish.blocks());
    inode.size = segments.getLast().end();
    Privileges.dropCapability(transition, inode);
    inode.mtime = wish.mtime();
    inode.ctime = changedAt(transition, inode);
    Contents.changed(transition, inode);
    return new Result.Appended(inode.attributes(), offset);
  }

  /**
   * Written bytes that get here within a second keep the time of their write: who wrote was told it
   * by fstat(2), and git takes a file with another one for changed. Later ones are seen later by
   * others, too: a backup in between must find them the next time.
   */
  private static Timestamp changedAt(Transition transition, Inode inode) {
    Timestamp now = transition.now();
    Timestamp written = inode.mtime;
    boolean recent =
        written.compareTo(now) <= 0 && now.compareTo(written.plusSeconds(RECENT_SECONDS)) <= 0;
    return recent ? Timestamp.max(written, inode.ctime) : now;
  }

  /** The segments from an offset of the file on; EINVAL if they leave holes, EFBIG. */
  private static List<Segment> placed(List<Segment> segments, long offset) {
    List<Segment> placed = new ArrayList<>(segments.size());
    long end = 0;
    for (Segment segment : segments) {
      Refusal.when(segment.offset() != end, Errno.EINVAL);
      end = segment.end();
      Refusal.when(offset > Long.MAX_VALUE - end, Errno.EFBIG);
      placed.add(segment.movedTo(offset + segment.offset()));
    }
    return placed;
  }

  static Result relocate(Transition transition, Mutation.RelocateData wish) {
    Inode inode = regular(transition, wish.inode());
    Refusal.when(inode.contentVersion != wish.expectedVersion(), Errno.EAGAIN);
    checkOrder(wish.segments());
    Refusal.when(wish.segments().getLast().end() > inode.size, Errno.EINVAL);
    replace(transition, inode, wish.segments(), wish.blocks());
    Contents.changed(transition, inode);
    return new Result.Changed(inode.attributes());
  }

  static Result punch(Transition transition, Mutation.PunchHole wish) {
    Inode inode = regular(transition, wish.inode());
    Refusal.when(wish.offset() < 0 || wish.length() <= 0, Errno.EINVAL);
    Refusal.when(wish.offset() > Long.MAX_VALUE - wish.length(), Errno.EFBIG);
    Contents.cut(transition, inode, wish.offset(), wish.offset() + wish.length());
    Privileges.dropCapability(transition, inode);
    inode.mtime = wish.mtime();
    inode.ctime = transition.now();
    Contents.changed(transition, inode);
    return new Result.Changed(inode.attributes());
  }

  static Inode regular(Transition transition, InodeId id) {
    return transition.named(id).requireRegular();
  }

  private static void replace(
      Transition transition, Inode inode, List<Segment> segments, List<BlockInfo> blocks) {
    checkOrder(segments);
    addBlocks(transition, blocks);
    // References are added before old ones are dropped: a block that the new segments name again
    // must not pass through zero.
    addReferences(transition, segments, blocks);
    for (Segment segment : segments) {
      Contents.cut(transition, inode, segment.offset(), segment.end());
    }
    for (Segment segment : segments) {
      Contents.put(transition, inode, segment);
    }
    // Snapshots can push the total past its limit; writing blocks must still work then.
    boolean counts =
        transition.level() < Level.DATA_SERVICES
            || segments.stream().anyMatch(InlineSegment.class::isInstance);
    Refusal.when(
        inode.inlineBytes > InlineSegment.BYTES_MAX
            || (transition.counters().inlineBytes > Limits.INLINE_TOTAL_BYTES_MAX
                && counts
                && !transition.isPromised()),
        Errno.E2BIG);
  }

  private static void checkOrder(List<Segment> segments) {
    Refusal.when(segments.isEmpty() || segments.size() > Mutation.SEGMENTS_MAX, Errno.EINVAL);
    long end = 0;
    for (Segment segment : segments) {
      Refusal.when(segment.offset() < end, Errno.EINVAL);
      end = segment.end();
    }
  }

  private static void addBlocks(Transition transition, List<BlockInfo> blocks) {
    if (blocks.isEmpty()) {
      return;
    }
    SessionId session = transition.session().session();
    NamedBlocks named = new NamedBlocks(transition.transaction(), session);
    for (BlockInfo block : blocks) {
      checkServers(transition, block);
      named.use(block.block());
      Blocks.add(transition, MovedUploads.locate(transition.transaction(), session, block), 0);
    }
  }

  private static void checkServers(Transition transition, BlockInfo block) {
    int wanted = block.replicasWanted();
    Refusal.when(wanted < 1 || wanted > BlockInfo.REPLICAS_MAX, Errno.EINVAL);
    Refusal.when(block.servers().size() > wanted, Errno.EINVAL);
    Set<ServerId> distinct = new HashSet<>();
    for (ServerId server : block.servers()) {
      boolean known = transition.isKnown(server);
      Refusal.when(!known || !distinct.add(server), Errno.EINVAL);
    }
  }

  private static void addReferences(
      Transition transition, List<Segment> segments, List<BlockInfo> blocks) {
    Map<BlockId, Integer> counts = new HashMap<>();
    Map<BlockId, Integer> lengths = new HashMap<>();
    for (Segment segment : segments) {
      if (segment instanceof Extent extent) {
        int length = lengths.computeIfAbsent(extent.block(), block -> length(transition, block));
        Refusal.when(extent.blockOffset() + extent.length() > length, Errno.EINVAL);
        counts.merge(extent.block(), 1, Integer::sum);
      }
    }
    for (BlockInfo block : blocks) {
      Refusal.when(!counts.containsKey(block.block()), Errno.EINVAL);
    }
    // The order of this walk does not matter: each block is a key of its own.
    counts.forEach((block, count) -> Blocks.addReferences(transition, block, count));
  }

  private static int length(Transition transition, BlockId block) {
    BlockRecord record = transition.records().resolve(block);
    if (record == null) {
      throw new Refusal(Errno.EINVAL);
    }
    return record.info().logicalLength();
  }
}
