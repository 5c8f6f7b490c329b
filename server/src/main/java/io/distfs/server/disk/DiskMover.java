package io.distfs.server.disk;

import io.distfs.server.block.BlockStore;
import io.distfs.server.block.StoredBlock;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.runtime.Scheduler;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves blocks off draining and faulty disks, and deletes the duplicates that a returning disk or
 * an interrupted move leaves. Rows list servers, so none of this concerns the leader. Confined to
 * one thread.
 *
 * <p>A replica is deleted only after another disk in service has just stored or verified the block.
 */
public final class DiskMover {
  private static final Logger LOG = LoggerFactory.getLogger(DiskMover.class);

  private static final int PAGE = 65_536;

  /** Moved at once, so that they share fsyncs. */
  private static final int BATCH_BLOCKS_MAX = 16;

  private static final int BATCH_BYTES_MAX = 16 << 20;

  /** Repair needs a moment to restore a damaged block on another disk. */
  private static final int FAILED_PASSES_MAX = 4;

  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final DiskArray array;
  private final Function<BlockId, @Nullable BlockInfo> rows;
  private final LongSupplier nanoClock;
  private final Map<OpenDisk, Pass> passes = new HashMap<>();
  private final LongAdder bytesMoved = new LongAdder();

  /** One walk over a disk's blocks. */
  private static final class Pass {
    final ArrayDeque<StoredBlock> ahead = new ArrayDeque<>();
    final int failedBefore;
    final long dueNanos;
    long position;
    boolean lastPage;
    volatile String failure = "";
    volatile boolean lacksSpace;

    Pass(int failedBefore, long dueNanos) {
      this.failedBefore = failedBefore;
      this.dueNanos = dueNanos;
    }
  }

  /** {@code rows} gives a block's row, or null if none lists this server. */
  public DiskMover(
      DiskArray array, Function<BlockId, @Nullable BlockInfo> rows, LongSupplier nanoClock) {
    this.array = array;
    this.rows = rows;
    this.nanoClock = nanoClock;
  }

  /** Since the start. Thread-safe. */
  public long bytesMoved() {
    return bytesMoved.sum();
  }

  /** Works off a batch on each disk that needs it; returns whether more is due at once. */
  public boolean step() {
    List<OpenDisk> disks = array.disks().open().stream().filter(OpenDisk::isResponsive).toList();
    passes.keySet().retainAll(disks);
    boolean more = false;
    for (OpenDisk disk : disks) {
      if (!passes.containsKey(disk)
          && (disk.acceptsBlocks()
              ? disk.takeDuplicatesHint() && disks.size() > 1
              : !disk.isEmpty())) {
        passes.put(disk, new Pass(0, nanoClock.getAsLong()));
      }
      Pass pass = passes.get(disk);
      if (pass != null && nanoClock.getAsLong() - pass.dueNanos >= 0) {
        more |= advance(disk, pass);
      }
    }
    return more;
  }

  private boolean advance(OpenDisk disk, Pass pass) {
    if (pass.lacksSpace || (pass.lastPage && pass.ahead.isEmpty())) {
      finish(disk, pass);
      return false;
    }
    if (pass.ahead.isEmpty()) {
      pass.ahead.addAll(disk.use(store -> store.blocksFrom(pass.position, PAGE)));
      pass.lastPage = pass.ahead.size() < PAGE;
    }
    try (ExecutorService batch = Scheduler.current().newThreadPerTaskExecutor()) {
      for (int blocks = 0, bytes = 0;
          blocks < BATCH_BLOCKS_MAX && bytes < BATCH_BYTES_MAX && !pass.ahead.isEmpty(); ) {
        StoredBlock next = pass.ahead.remove();
        pass.position = next.position() + 1;
        if (!disk.acceptsBlocks() || array.holders(next.block()).size() > 1) {
          batch.execute(() -> settle(next, disk, pass));
          blocks++;
          bytes += next.length();
        }
      }
    }
    return true;
  }

  private void finish(OpenDisk disk, Pass pass) {
    passes.remove(disk);
    int failed = pass.failure.isEmpty() ? 0 : pass.failedBefore + 1;
    if (failed > 0) {
      passes.put(disk, new Pass(failed, nanoClock.getAsLong() + RETRY_NANOS));
    }
    if (failed == FAILED_PASSES_MAX) {
      LOG.warn("blocks stay on disk {}: {}", disk.label(), pass.failure);
    }
    disk.setDrainObstacle(failed < FAILED_PASSES_MAX ? "" : pass.failure);
    if (disk.isInService()) {
      disk.run(BlockStore::sync);
    }
  }

  private void settle(StoredBlock stored, OpenDisk disk, Pass pass) {
    BlockId block = stored.block();
    try {
      array.exclusively(
          block,
          () -> {
            if (disk.store().contains(block) && !dropDuplicates(block) && !disk.acceptsBlocks()) {
              move(stored, disk);
            }
          });
    } catch (FsException e) {
      pass.failure = e.detail();
      if (e.errno() == Errno.ENOSPC) {
        pass.lacksSpace = true;
      }
    }
  }

  private void move(StoredBlock stored, OpenDisk from) {
    // Before the read, which a failing disk should be spared if it is in vain.
    if (array.disks().open().stream()
        .noneMatch(
            disk -> disk.acceptsBlocks() && disk.sampledUsage().freeBytes() >= stored.length())) {
      throw new FsException(
          Errno.ENOSPC, "no other disk of the server has space; add one, or remove files");
    }
    BlockStore.Loaded replica = from.call(store -> store.load(stored.block()));
    array.rewrite(
        stored.block(), store -> store.replace(replica.description(), replica.data().duplicate()));
    bytesMoved.add(stored.length());
  }

  /** Returns whether the block was on several disks, and is kept on one where it verifies. */
  private boolean dropDuplicates(BlockId block) {
    List<OpenDisk> holders = array.holders(block);
    if (holders.size() > 1) {
      for (OpenDisk disk : holders) {
        if (disk.acceptsBlocks() && isIntact(block, disk)) {
          array.keepOnly(block, disk);
          return true;
        }
      }
    }
    return false;
  }

  private boolean isIntact(BlockId block, OpenDisk disk) {
    BlockInfo row = rows.apply(block);
    try {
      return disk.call(
          store -> {
            if (row == null) { // not committed yet, or about to be deleted
              store.verify(block);
            }
            return row == null || store.isWholeOnDisk(row);
          });
    } catch (FsException e) {
      if (e.errno() != Errno.EIO) {
        throw e;
      }
      return false;
    }
  }
}
