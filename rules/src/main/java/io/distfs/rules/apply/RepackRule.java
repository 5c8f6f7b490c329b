package io.distfs.rules.apply;

import io.distfs.rules.query.HistoryExtents;
import io.distfs.rules.query.StoredExtents;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.MetaTransaction;
import io.distfs.rules.row.Refusal;
import io.distfs.rules.row.SegmentCodec;
import io.distfs.rules.row.ServerStates;
import io.distfs.rules.row.Table;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntSupplier;

/**
 * Points extents at a new block with the same bytes. The inode is not touched, and no extent is
 * ever split: clients that write behind have predicted its sums and counted their cuts. Rows change
 * in place, so snapshots follow and no history is left. Stateless.
 */
final class RepackRule {
  private RepackRule() {}

  static Result repack(Transition transition, Mutation.Repack wish) {
    requireWellFormed(wish);
    admit(
        transition,
        wish.block(),
        () ->
            transition.isInSnapshot(wish.inode())
                ? repointHistory(transition, wish)
                : repoint(transition, wish));
    return new Result.None();
  }

  /**
   * Closes the ID of a built block, and enters the block or has it deleted.
   *
   * @param repoint runs only if all holders are in service, and returns the references that it has
   *     made
   */
  static void admit(Transition transition, BlockInfo block, IntSupplier repoint) {
    RepackGrantRule.use(transition, Keys.META_REPACK_GRANT, block.block());
    List<ServerId> holders =
        block.servers().stream()
            .filter(server -> transition.cluster().server(server) != null)
            .toList();
    ServerStates states = ServerStates.read(transition.transaction());
    boolean durable =
        holders.equals(block.servers())
            && holders.stream().allMatch(server -> states.of(server).acceptsBlocks());
    int references = durable ? repoint.getAsInt() : 0;
    if (references == 0) {
      holders.forEach(server -> Blocks.queueReclaim(transition, server, block.block()));
    } else {
      Blocks.add(transition, block, references);
    }
  }

  private static void requireWellFormed(Mutation.Repack wish) {
    long end = 0;
    long bytes = 0;
    for (Extent source : wish.sources()) {
      Refusal.when(source.offset() < end, Errno.EINVAL);
      end = source.end();
      bytes += source.length();
    }
    Refusal.when(bytes > 0 && bytes != wish.block().logicalLength(), Errno.EINVAL);
  }

  /** Returns how many extents reference the new block. */
  private static int repoint(Transition transition, Mutation.Repack wish) {
    MetaTransaction transaction = transition.transaction();
    StoredExtents table = new StoredExtents(transaction);
    List<Moved> moved = new ArrayList<>();
    Map<BlockId, Integer> released = new TreeMap<>(); // the order numbers the deletions
    int visitsLeft = Mutation.Repack.VISITS_MAX;
    int blockOffset = 0;
    for (Extent source : wish.sources()) {
      for (Extent found : table.endingIn(wish.inode(), source, visitsLeft)) {
        visitsLeft--;
        if (StoredExtents.isPartOf(found, source)) {
          byte[] key = Keys.segment(wish.inode(), found);
          long birth = transaction.birth(Table.EXTENT, key);
          transaction.deleteInPlace(Table.EXTENT, key);
          released.merge(found.block(), 1, Integer::sum);
          int at = blockOffset + (int) (found.offset() - source.offset());
          Extent extent = new Extent(found.offset(), found.length(), wish.block().block(), at);
          append(transition, wish.inode(), moved, new Moved(extent, birth));
        }
      }
      blockOffset += source.length();
    }
    for (Moved one : moved) {
      transaction.putInPlace(
          Table.EXTENT,
          Keys.segment(wish.inode(), one.extent),
          one.birth,
          SegmentCodec.encodeExtent(one.extent));
    }
    released.forEach((block, count) -> Blocks.dropRepacked(transition, block, count));
    return moved.size();
  }

  /** As {@link #repoint} for the extents of a file in a snapshot that are no longer live. */
  private static int repointHistory(Transition transition, Mutation.Repack wish) {
    int moved = 0;
    int blockOffset = 0;
    for (Extent source : wish.sources()) {
      Extent copy = new Extent(source.offset(), source.length(), wish.block().block(), blockOffset);
      moved += replaceInHistory(transition, wish.inode(), source, copy) ? 1 : 0;
      blockOffset += source.length();
    }
    return moved;
  }

  /** Returns false if the history no longer has that extent. */
  static boolean replaceInHistory(
      Transition transition, InodeId virtual, Extent source, Extent copy) {
    MetaTransaction transaction = transition.transaction();
    byte[] key = HistoryExtents.find(transaction, virtual, source);
    if (key != null) {
      transaction.putInPlace(
          Table.HISTORY,
          key,
          transaction.birth(Table.HISTORY, key),
          SegmentCodec.encodeExtent(copy));
      Blocks.dropRepacked(transition, source.block(), 1);
    }
    return key != null;
  }

  private record Moved(Extent extent, long birth) {}

  /**
   * Neighbours in the file are neighbours in the new block, since its sources ascend. They merge
   * unless a snapshot shows one without the other.
   */
  private static void append(Transition transition, InodeId inode, List<Moved> moved, Moved next) {
    if (!moved.isEmpty() && moved.getLast().extent.end() == next.extent.offset()) {
      long older = Math.min(moved.getLast().birth, next.birth);
      long newer = Math.max(moved.getLast().birth, next.birth);
      if (transition.containment().newestBetween(inode, older, newer - 1) == 0) {
        Extent left = moved.removeLast().extent;
        int length = left.length() + next.extent.length();
        moved.add(
            new Moved(new Extent(left.offset(), length, left.block(), left.blockOffset()), newer));
        return;
      }
    }
    moved.add(next);
  }
}
