package io.distfs.server.replication;

import io.distfs.server.disk.DiskArray;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.BlockId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;

/**
 * Runs the parts of one request on the threads of the disks that have their blocks, one task per
 * disk. Stateless.
 */
final class ReadFanOut {
  private ReadFanOut() {}

  /**
   * Passes the index of each block to one of the two functions. Does not block.
   *
   * @param read takes the indexes for one disk, ascending
   * @param refused for a block that is not here, or whose disk hangs
   * @return completes after all parts; with EAGAIN if a queue is full, or if several disks make no
   *     progress for too long, so that a hung one keeps no data of another in memory
   */
  static CompletableFuture<Void> run(
      DiskArray store,
      List<BlockId> blocks,
      ReadQueues.Ticket ticket,
      Consumer<List<Integer>> read,
      ObjIntConsumer<FsException> refused) {
    Map<Executor, List<Integer>> byDisk = new HashMap<>();
    for (int i = 0; i < blocks.size(); i++) {
      try {
        byDisk.computeIfAbsent(store.readers(blocks.get(i)), _ -> new ArrayList<>()).add(i);
      } catch (FsException e) {
        refused.accept(e, i);
      }
    }
    try {
      CompletableFuture<Void> all =
          CompletableFuture.allOf(
              byDisk.entrySet().stream()
                  .map(
                      disk ->
                          CompletableFuture.runAsync(
                              () -> read.accept(disk.getValue()), ticket.on(disk.getKey())))
                  .toArray(CompletableFuture<?>[]::new));
      return byDisk.size() < 2 ? all : ticket.whileAwaited(all);
    } catch (RejectedExecutionException _) {
      return CompletableFuture.failedFuture(busy());
    }
  }

  static FsException busy() {
    return new FsException(Errno.EAGAIN, "the server is busy; try again");
  }
}
