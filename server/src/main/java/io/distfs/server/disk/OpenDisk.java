package io.distfs.server.disk;

import io.distfs.server.block.BlockStatistics;
import io.distfs.server.block.BlockStore;
import io.distfs.server.block.BlockUsage;
import io.distfs.server.block.medium.WatchedDirectory;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.metrics.MeasuredPool;
import io.distfs.shared.metrics.Metrics;
import io.distfs.shared.runtime.Futures;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.runtime.ThreadKind;
import io.distfs.shared.sizing.DiskKind;
import io.distfs.shared.sizing.Hardware;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A disk's open block store with threads of its own, and whether it works. Thread-safe.
 *
 * <p>A disk is <em>in service</em> unless it hangs, is faulty or is being closed. Deletions wait
 * only for disks in service, so only their replicas count. A fault lasts until the disk is opened
 * again.
 */
final class OpenDisk {
  private static final Logger LOG = LoggerFactory.getLogger(OpenDisk.class);
  private static final int SEALED_FILES_MAX = 3;
  private static final int READS_QUEUED_MAX = 16_384;

  private final Path path;
  private final int busyRepairCopies;
  private final DiskContext context;
  private final WatchedDirectory directory;
  private final BlockStore store;
  private final MarkWriter marks;
  private final MeasuredPool readers;
  private final MeasuredPool writers;

  /** What releases the caller, for each {@link #call} whose work has not ended. */
  private final Set<Runnable> calls = ConcurrentHashMap.newKeySet();

  private final AtomicInteger users = new AtomicInteger();
  private final AtomicInteger adding = new AtomicInteger();
  private final AtomicBoolean mayHoldDuplicates = new AtomicBoolean(true);
  private volatile BlockUsage sampled = new BlockUsage(0, 0, 0, 0);
  private volatile boolean stalled;
  private volatile boolean hung;
  private volatile boolean withdrawn;
  private volatile String fault = "";
  private volatile String drainObstacle = "";
  private long errorsCounted;

  /** A disk as it is listed, and its kind, which sizes the pools. */
  record Device(Path path, DiskKind kind) {}

  /** Takes over a store that is being opened in that directory. */
  OpenDisk(
      Device device,
      DiskContext context,
      WatchedDirectory directory,
      BlockStore store,
      MarkWriter marks) {
    int threads = Hardware.sizes().diskThreads(device.kind());
    this.path = device.path();
    this.busyRepairCopies = Hardware.sizes().busyRepairCopies(device.kind());
    this.context = context;
    this.directory = directory;
    this.store = store;
    this.marks = marks;
    this.readers = pool(threads, "distfs-block-read-", READS_QUEUED_MAX);
    this.writers = pool(threads, "distfs-block-write-", BlockStore.WRITERS_MAX);
    store.onDamage(
        block -> {
          if (isInService()) {
            context.damageListener.accept(block);
          }
        });
  }

  private static MeasuredPool pool(int threads, String name, int queued) {
    MeasuredPool pool =
        new MeasuredPool(
            threads,
            new ArrayBlockingQueue<>(queued),
            Scheduler.current().threads(ThreadKind.DAEMON, name));
    int _ = pool.prestartAllCoreThreads();
    return pool;
  }

  void export(Metrics metrics) {
    String suffix = path.equals(DiskContext.BUILT_IN) ? "" : ":" + path;
    store.export(metrics, label(), suffix);
    readers.export(metrics, "block-read" + suffix);
    writers.export(metrics, "block-write" + suffix);
  }

  String label() {
    return path.equals(DiskContext.BUILT_IN) ? "data" : path.toString();
  }

  /** For what reads memory only; I/O goes through {@link #use} or {@link #call}. */
  BlockStore store() {
    return store;
  }

  /** EAGAIN if all of them hang, which spares the client its timeout. */
  Executor readers() {
    if (hung && readers.getActiveCount() == readers.getMaximumPoolSize()) {
      throw unavailable();
    }
    return readers;
  }

  int busyRepairCopies() {
    return busyRepairCopies;
  }

  MarkWriter marks() {
    return marks;
  }

  Executor writers() {
    return writers;
  }

  boolean isResponsive() {
    return !hung && !withdrawn;
  }

  boolean isInService() {
    return isResponsive() && fault.isEmpty();
  }

  boolean acceptsBlocks() {
    return isInService() && (!context.list.exists() || context.list.is(path, DiskList.Use.ACTIVE));
  }

  /** Whether some I/O has taken so long that other disks are preferred. */
  boolean isStalled() {
    return stalled;
  }

  /** Why it is out of service. */
  String fault() {
    return hung ? Disk.HUNG : fault;
  }

  void fail(String why) {
    if (fault.isEmpty()) {
      fault = why;
      context.generation.incrementAndGet();
      LOG.error("disk {} is failing: {}", context.absolute(path), why);
    }
  }

  /** Why its blocks cannot be moved; empty while they can. */
  String drainObstacle() {
    return drainObstacle;
  }

  void setDrainObstacle(String why) {
    drainObstacle = why;
  }

  /**
   * True once after each absence, during which its blocks may have been restored on other disks.
   */
  boolean takeDuplicatesHint() {
    return mayHoldDuplicates.getAndSet(false);
  }

  /** Runs I/O on the calling thread, while the store stays open. */
  <T> T use(Function<BlockStore, T> work) {
    users.incrementAndGet();
    try {
      if (withdrawn) {
        throw unavailable();
      }
      return work.apply(store);
    } finally {
      users.decrementAndGet();
    }
  }

  /** Runs I/O on another thread, and waits for it. EAGAIN once the disk counts as hung. */
  <T> T call(Function<BlockStore, T> work) {
    if (!context.list.exists()) {
      return use(work);
    }
    CompletableFuture<T> result = new CompletableFuture<>();
    Runnable release = () -> result.completeExceptionally(unavailable());
    calls.add(release);
    boolean started = false;
    try {
      if (!isResponsive()) {
        throw unavailable();
      }
      context.workers.execute(() -> complete(result, work, release));
      started = true;
      return Futures.join(
          result,
          cause ->
              cause instanceof RuntimeException known
                  ? known
                  : new FsException(Errno.EIO, "disk " + path + ": " + cause, cause));
    } finally {
      if (!started) {
        calls.remove(release);
      }
    }
  }

  /** As {@link #call}. */
  void run(Consumer<BlockStore> work) {
    boolean _ =
        call(
            open -> {
              work.accept(open);
              return true;
            });
  }

  private <T> void complete(
      CompletableFuture<T> result, Function<BlockStore, T> work, Runnable release) {
    try {
      result.complete(use(work));
    } catch (RuntimeException | Error e) {
      result.completeExceptionally(e);
    } finally {
      calls.remove(release);
    }
  }

  /** Runs what brings a block here, so that a drain either counts or refuses it (ENOSPC). */
  <T> T add(BlockId block, Function<BlockStore, T> work) {
    adding.incrementAndGet();
    try {
      if (!acceptsBlocks()) {
        throw new FsException(Errno.ENOSPC, "disk " + path + " takes no new blocks");
      }
      marks.cover(block);
      return use(work);
    } finally {
      adding.decrementAndGet();
    }
  }

  boolean isEmpty() {
    return adding.get() == 0 && store.isEmpty() && !withdrawn;
  }

  /** Deletes from a faulty disk without waiting; the sweep finds what this misses. */
  void deleteLater(BlockId block) {
    if (!fault.isEmpty()) {
      try {
        writers.execute(() -> tryDelete(block));
      } catch (RejectedExecutionException e) {
        LOG.debug("block {} stays on disk {} for now", block, path);
      }
    }
  }

  private void tryDelete(BlockId block) {
    try {
      boolean _ = use(open -> open.delete(block));
    } catch (FsException e) {
      LOG.debug("block {} stays on disk {}: {}", block, path, e.detail());
    }
  }

  /** Reads memory only. */
  BlockUsage usage() {
    try {
      return use(BlockStore::usage);
    } catch (FsException _) {
      return sampled; // it has just been withdrawn
    }
  }

  /** As of the last {@link #sample}; for hot paths. */
  BlockUsage sampledUsage() {
    return sampled;
  }

  /** Reads memory only. */
  void sample() {
    sampled = usage();
  }

  /** Updates the filesystem's free space, which {@link #usage} includes. */
  void readFreeSpace() {
    long _ = directory.usableBytes();
  }

  /** Judges the disk by the age of its oldest I/O. For one thread. */
  void supervise(long ageTicks) {
    BlockStatistics events = store.statistics();
    long errors = events.checksumMismatches() + Math.max(events.ioErrors(), events.filesSealed());
    context.errors.add(errors - errorsCounted);
    errorsCounted = errors;
    if (!context.list.exists()) {
      return; // the only disk, which has no other to leave its work to
    }
    stalled = ageTicks >= Disk.STALLED_TICKS;
    if (events.filesSealed() >= SEALED_FILES_MAX) {
      fail(events.filesSealed() + " block files are sealed after I/O errors");
    }
    if (!hung && ageTicks >= Disk.HUNG_TICKS) {
      hung = true;
      releaseCallers();
      LOG.error("disk {} is failing: {}", context.absolute(path), Disk.HUNG);
    } else if (hung && !stalled && calls.isEmpty()) {
      // Not before: a deletion that was given up could remove a replica that is verified again.
      hung = false;
      mayHoldDuplicates.set(true);
      context.generation.incrementAndGet();
      LOG.info("disk {} responds again", context.absolute(path));
    }
  }

  private void releaseCallers() {
    context.generation.incrementAndGet();
    calls.forEach(Runnable::run);
  }

  private FsException unavailable() {
    return new FsException(Errno.EAGAIN, "disk " + context.absolute(path) + " is unavailable");
  }

  /** Refuses all further use, without waiting. */
  void withdraw() {
    withdrawn = true;
    directory.fence();
    releaseCallers();
  }

  boolean isInUse() {
    return users.get() > 0;
  }

  /** After {@link #withdraw}; may hang with the disk. */
  void close() {
    readers.shutdown();
    writers.shutdown();
    store.close();
  }
}
