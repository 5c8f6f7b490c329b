package io.distfs.server.disk;

import io.distfs.server.block.BlockStore;
import io.distfs.server.block.BlockWriter;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.message.BlockPiece;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/** The disks to try for a new block, in order. Immutable. */
public final class DiskChoice {
  private final List<OpenDisk> order;

  private DiskChoice(List<OpenDisk> order) {
    this.order = order;
  }

  /** At random, weighted by free space. Stalled disks come last. */
  static DiskChoice among(List<OpenDisk> disks, RandomGenerator random) {
    List<OpenDisk> able = new ArrayList<>(disks);
    able.removeIf(disk -> !disk.acceptsBlocks());
    if (able.size() > 1) {
      // Of exponential variates with these rates, each is the least in proportion to its rate.
      Map<OpenDisk, Double> ranks = new HashMap<>();
      for (OpenDisk disk : able) {
        ranks.put(
            disk,
            disk.isStalled()
                ? Double.MAX_VALUE
                : random.nextExponential() / Math.max(1, disk.sampledUsage().freeBytes()));
      }
      able.sort(Comparator.comparingDouble(disk -> ranks.getOrDefault(disk, 0.0)));
    }
    return new DiskChoice(able);
  }

  /** The threads on which to {@link #begin} and write the block. */
  public Executor writers() {
    return order.isEmpty() ? Runnable::run : order.getFirst().writers();
  }

  /**
   * As {@link BlockStore#begin}; EHOSTDOWN without a disk, which makes mounts avoid this server.
   */
  public BlockWriter begin(BlockId block, int length, BlockPiece.Hint hint) {
    if (order.isEmpty()) {
      throw noDisk(Errno.EHOSTDOWN);
    }
    return first(
        EnumSet.of(Errno.ENOSPC, Errno.EIO, Errno.EROFS),
        disk -> {
          if (disk.isStalled()
              && !disk.equals(order.getFirst())) { // it would hold the first one's threads
            throw new FsException(Errno.EAGAIN, "the only disk with space is not responding");
          }
          return disk.add(block, store -> store.begin(block, length, hint));
        });
  }

  /** The result from the first disk that does not fail with one of these errors. */
  <T> T first(Set<Errno> passedOver, Function<OpenDisk, T> attempt) {
    for (OpenDisk disk : order) {
      try {
        return attempt.apply(disk);
      } catch (FsException e) {
        if (!passedOver.contains(e.errno()) || disk.equals(order.getLast())) {
          throw e;
        }
      }
    }
    throw noDisk(Errno.ENOSPC);
  }

  private static FsException noDisk(Errno errno) {
    return new FsException(errno, "no disk of this server takes new blocks: see 'distfs disks'");
  }
}
