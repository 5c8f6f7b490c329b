package io.distfs.rules.reference;

import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.fs.InlineSegment;
import io.distfs.shared.fs.Segment;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Result;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The bytes of files in the reference model. */
final class ModelFiles {
  private final ReferenceModel model;

  ModelFiles(ReferenceModel model) {
    this.model = model;
  }

  Result write(ModelSession session, Mutation.WriteData wish) {
    ModelNode node = regular(wish.inode());
    Timestamp before = node.ctime;
    fill(session, node, wish.segments(), wish.blocks());
    node.xattrs.remove(ModelXattrs.CAPABILITY);
    node.mtime = wish.mtime();
    node.contentVersion++;
    model.changed(node);
    node.ctime = ctimeOfWrite(before, wish.mtime());
    return new Result.Changed(node.attributes());
  }

  Result append(ModelSession session, Mutation.AppendData wish) {
    ModelNode node = regular(wish.inode());
    Timestamp before = node.ctime;
    long end = node.cells.length;
    long offset = end;
    List<Segment> moved = new ArrayList<>();
    for (Segment segment : wish.segments()) {
      ModelFailure.unless(offset + segment.offset() == end, Errno.EINVAL);
      moved.add(
          switch (segment) {
            case InlineSegment inline -> new InlineSegment(end, inline.data());
            case Extent e -> new Extent(end, e.length(), e.block(), e.blockOffset());
          });
      end += segment.length();
    }
    fill(session, node, moved, wish.blocks());
    node.xattrs.remove(ModelXattrs.CAPABILITY);
    node.mtime = wish.mtime();
    node.contentVersion++;
    model.changed(node);
    node.ctime = ctimeOfWrite(before, wish.mtime());
    return new Result.Appended(node.attributes(), offset);
  }

  Result cloneRange(Mutation.CloneRange wish) {
    ModelFailure.unless(
        wish.sourceOffset() >= 0 && wish.targetOffset() >= 0 && wish.length() > 0, Errno.EINVAL);
    long distance = Math.abs(wish.sourceOffset() - wish.targetOffset());
    ModelFailure.unless(
        !wish.source().equals(wish.target()) || distance >= wish.length(), Errno.EINVAL);
    ModelNode source = regular(wish.source());
    ModelNode target = regular(wish.target());
    long left = source.cells.length - wish.sourceOffset();
    if (left <= 0) {
      return new Result.Advanced(target.attributes(), 0);
    }
    int length = (int) Math.min(left, wish.length());
    int from = (int) wish.sourceOffset();
    int to = (int) wish.targetOffset();
    long[] copied = Arrays.copyOfRange(source.cells, from, from + length);
    target.resize(Math.max(target.cells.length, to + length));
    target.reserved.clear(to, to + length);
    for (int i = 0; i < length; i++) {
      set(target, to + i, copied[i]);
    }
    target.xattrs.remove(ModelXattrs.CAPABILITY);
    target.mtime = wish.mtime();
    target.contentVersion++;
    model.changed(target);
    return new Result.Advanced(target.attributes(), length);
  }

  Result allocate(Mutation.Allocate wish) {
    boolean punch = wish.mode() == 3;
    ModelFailure.unless(punch || (wish.mode() & ~17) == 0, Errno.EINVAL);
    ModelFailure.unless(wish.offset() >= 0 && wish.length() > 0, Errno.EINVAL);
    ModelNode node = regular(wish.inode());
    int from = (int) wish.offset();
    int to = (int) (wish.offset() + wish.length());
    boolean clears = (wish.mode() & 18) != 0;
    long before = reservedBytes();
    long freed = clears ? bytesFreedBy(node, from, to) : 0;
    if (!punch) {
      long after = before + newlyReserved(node, from, to, clears);
      ModelFailure.unless(after <= before || after <= wish.spareBytes() + freed, Errno.ENOSPC);
    }
    if (clears) {
      clear(node, from, to);
    }
    for (int i = from; i < to && !punch; i++) {
      boolean hole = i >= node.cells.length || node.cells[i] == ModelNode.HOLE;
      node.reserved.set(i, hole);
    }
    if ((wish.mode() & 1) == 0) {
      node.resize(Math.max(node.cells.length, to));
    }
    node.mtime = wish.mtime();
    node.contentVersion++;
    model.changed(node);
    return new Result.Advanced(node.attributes(), wish.length());
  }

  private long reservedBytes() {
    return model.nodes.values().stream().mapToLong(node -> node.reserved.cardinality()).sum();
  }

  private static long newlyReserved(ModelNode node, int from, int to, boolean cleared) {
    long count = 0;
    for (int i = from; i < to; i++) {
      boolean hole = cleared || i >= node.cells.length || node.cells[i] == ModelNode.HOLE;
      count += hole && !node.reserved.get(i) ? 1 : 0;
    }
    return count;
  }

  /** Lengths of the blocks that have no byte outside of the range. */
  private long bytesFreedBy(ModelNode node, int from, int to) {
    Map<Long, Integer> inRange = new HashMap<>();
    for (int i = from; i < Math.min(to, node.cells.length); i++) {
      long block = ModelNode.blockOf(node.cells[i]);
      if (block >= 0) {
        inRange.merge(block, 1, Integer::sum);
      }
    }
    long freed = 0;
    for (Map.Entry<Long, Integer> entry : inRange.entrySet()) {
      if (entry.getValue().equals(model.blockBytes.get(entry.getKey()))) {
        freed += Objects.requireNonNull(model.blockLengths.get(entry.getKey()));
      }
    }
    return freed;
  }

  Result relocate(ModelSession session, Mutation.RelocateData wish) {
    ModelNode node = regular(wish.inode());
    ModelFailure.unless(node.contentVersion == wish.expectedVersion(), Errno.EAGAIN);
    checkSegments(wish.segments());
    ModelFailure.unless(wish.segments().getLast().end() <= node.cells.length, Errno.EINVAL);
    fill(session, node, wish.segments(), wish.blocks());
    node.contentVersion++;
    model.touch(node);
    return new Result.Changed(node.attributes());
  }

  Result punch(Mutation.PunchHole wish) {
    ModelNode node = regular(wish.inode());
    ModelFailure.unless(wish.offset() >= 0 && wish.length() > 0, Errno.EINVAL);
    ModelFailure.unless(wish.offset() + wish.length() > 0, Errno.EFBIG);
    long end = Math.min(wish.offset() + wish.length(), Integer.MAX_VALUE);
    clear(node, (int) Math.min(wish.offset(), Integer.MAX_VALUE), (int) end);
    node.xattrs.remove(ModelXattrs.CAPABILITY);
    node.mtime = wish.mtime();
    node.contentVersion++;
    model.changed(node);
    return new Result.Changed(node.attributes());
  }

  /** Makes the cells holes; a block without a byte left is gone. */
  void clear(ModelNode node, int from, int to) {
    for (int i = from; i < Math.min(to, node.cells.length); i++) {
      set(node, i, ModelNode.HOLE);
    }
    node.reserved.clear(from, Math.max(from, to));
  }

  private void fill(
      ModelSession session, ModelNode node, List<Segment> segments, List<BlockInfo> blocks) {
    checkSegments(segments);
    Map<Long, Integer> lengths = new HashMap<>(model.blockLengths);
    HashSet<Long> unnamed = new HashSet<>();
    for (BlockInfo block : blocks) {
      long id = block.block().value();
      checkBlock(session, block);
      ModelFailure.unless(
          !lengths.containsKey(id) && !model.blocksNamed.contains(id), Errno.EINVAL);
      lengths.put(id, block.length());
      unnamed.add(id);
    }
    long[] after =
        Arrays.copyOf(node.cells, (int) Math.max(node.cells.length, segments.getLast().end()));
    for (Segment segment : segments) {
      node.reserved.clear((int) segment.offset(), (int) segment.end());
      for (int i = 0; i < segment.length(); i++) {
        after[(int) segment.offset() + i] = cell(segment, i, lengths);
      }
      if (segment instanceof Extent extent) {
        unnamed.remove(extent.block().value());
      }
    }
    ModelFailure.unless(unnamed.isEmpty(), Errno.EINVAL);
    long inline = Arrays.stream(after).filter(cell -> (cell & ModelNode.INLINE) != 0).count();
    ModelFailure.unless(inline <= 65_536, Errno.E2BIG);
    for (BlockInfo block : blocks) {
      model.blockLengths.put(block.block().value(), block.length());
      model.blocksNamed.add(block.block().value());
    }
    // Added before removed, so that a block named again is not gone in between.
    for (long cell : after) {
      count(cell, 1);
    }
    for (long cell : node.cells) {
      count(cell, -1);
    }
    node.cells = after;
  }

  private static long cell(Segment segment, int index, Map<Long, Integer> lengths) {
    return switch (segment) {
      case InlineSegment inline -> ModelNode.inlineCell(inline.data().asBuffer().get(index));
      case Extent extent -> {
        Integer length = lengths.get(extent.block().value());
        int at = extent.blockOffset() + index;
        ModelFailure.unless(length != null && at < length, Errno.EINVAL);
        yield ModelNode.blockCell(extent.block().value(), at);
      }
    };
  }

  private void checkBlock(ModelSession session, BlockInfo block) {
    boolean wanted = block.replicasWanted() >= 1 && block.replicasWanted() <= 7;
    ModelFailure.unless(wanted && block.servers().size() <= block.replicasWanted(), Errno.EINVAL);
    ModelFailure.unless(
        new HashSet<>(block.servers()).size() == block.servers().size(), Errno.EINVAL);
    ModelFailure.unless(
        block.servers().stream().allMatch(server -> server.value() <= model.servers), Errno.EINVAL);
    ModelFailure.unless(session.mayUseBlock(block.block().value()), Errno.EINVAL);
  }

  private static void checkSegments(List<Segment> segments) {
    ModelFailure.unless(!segments.isEmpty() && segments.size() <= 1024, Errno.EINVAL);
    for (int i = 1; i < segments.size(); i++) {
      ModelFailure.unless(segments.get(i - 1).end() <= segments.get(i).offset(), Errno.EINVAL);
    }
  }

  private void set(ModelNode node, int index, long cell) {
    long old = node.cells[index];
    node.cells[index] = cell;
    count(cell, 1);
    count(old, -1);
  }

  private void count(long cell, int change) {
    long block = ModelNode.blockOf(cell);
    if (block >= 0) {
      int bytes = model.blockBytes.merge(block, change, Integer::sum);
      if (bytes == 0) {
        model.blockBytes.remove(block);
        model.blockLengths.remove(block);
      }
    }
  }

  private ModelNode regular(InodeId id) {
    ModelNode node = model.node(id);
    ModelFailure.unless(!node.isDirectory(), Errno.EISDIR);
    ModelFailure.unless(node.type == FileType.REGULAR, Errno.EINVAL);
    return node;
  }

  /** The time of the write if it was in the last second, but none before the last change. */
  private Timestamp ctimeOfWrite(Timestamp before, Timestamp written) {
    long age = nanos(model.now()) - nanos(written);
    if (age < 0 || age > 1_000_000_000L) {
      return model.now();
    }
    return nanos(before) > nanos(written) ? before : written;
  }

  private static long nanos(Timestamp time) {
    return time.seconds() * 1_000_000_000L + time.nanos();
  }
}
