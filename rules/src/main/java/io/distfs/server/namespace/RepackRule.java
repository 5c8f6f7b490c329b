package io.distfs.server.namespace;

import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Points extents at a new block with the same bytes. The inode is not touched, and no extent is
 * ever split: clients that write behind have predicted its sums and counted their cuts. Stateless.
 */
final class RepackRule {
  private RepackRule() {}

  static Result repack(Transition transition, Mutation.Repack wish) {
    BlockInfo block = wish.block();
    requireWellFormed(wish);
    RepackGrant.use(transition, block.block());
    List<ServerId> holders =
        block.servers().stream()
            .filter(server -> transition.cluster().server(server) != null)
            .toList();
    ServerStates states = ServerStates.read(transition.transaction());
    boolean durable =
        holders.equals(block.servers())
            && holders.stream().allMatch(server -> states.of(server).acceptsBlocks());
    int references = durable ? repoint(transition, wish) : 0;
    if (references == 0) {
      holders.forEach(server -> Blocks.queueReclaim(transition, server, block.block()));
    } else {
      Blocks.put(transition, new BlockRecord(block, references));
      transition.counters().blocks++;
    }
    return new Result.None();
  }

  private static void requireWellFormed(Mutation.Repack wish) {
    long end = 0;
    long bytes = 0;
    for (Extent source : wish.sources()) {
      Refusal.when(source.offset() < end, Errno.EINVAL);
      end = source.end();
      bytes += source.length();
    }
    Refusal.when(bytes > 0 && bytes != wish.block().length(), Errno.EINVAL);
  }

  /** Returns how many extents reference the new block. */
  private static int repoint(Transition transition, Mutation.Repack wish) {
    MetaTransaction transaction = transition.transaction();
    StoredExtents table = new StoredExtents(transaction);
    List<Extent> moved = new ArrayList<>();
    Map<BlockId, Integer> released = new TreeMap<>(); // the order numbers the deletions
    int visitsLeft = Mutation.Repack.VISITS_MAX;
    int blockOffset = 0;
    for (Extent source : wish.sources()) {
      for (Extent found : table.endingIn(wish.inode(), source, visitsLeft)) {
        visitsLeft--;
        if (StoredExtents.isPartOf(found, source)) {
          transaction.delete(Table.EXTENT, Keys.segment(wish.inode(), found));
          released.merge(found.block(), 1, Integer::sum);
          int at = blockOffset + (int) (found.offset() - source.offset());
          append(moved, new Extent(found.offset(), found.length(), wish.block().block(), at));
        }
      }
      blockOffset += source.length();
    }
    for (Extent extent : moved) {
      transaction.put(
          Table.EXTENT, Keys.segment(wish.inode(), extent), SegmentCodec.encodeExtent(extent));
    }
    released.forEach((block, count) -> Blocks.dropRepacked(transition, block, count));
    return moved.size();
  }

  /** Neighbours in the file are neighbours in the new block, since its sources ascend. */
  private static void append(List<Extent> extents, Extent next) {
    if (extents.isEmpty() || extents.getLast().end() != next.offset()) {
      extents.add(next);
    } else {
      Extent last = extents.removeLast();
      extents.add(
          new Extent(
              last.offset(), last.length() + next.length(), last.block(), last.blockOffset()));
    }
  }
}
