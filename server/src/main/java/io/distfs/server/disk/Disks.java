package io.distfs.server.disk;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.server.block.BlockStore;
import io.distfs.server.block.BlockStoreSettings;
import io.distfs.server.block.BlockUsage;
import io.distfs.server.block.DeviceShare;
import io.distfs.server.block.medium.BlockFileDirectory;
import io.distfs.server.cluster.FolderLayout;
import io.distfs.shared.error.FsException;
import io.distfs.shared.health.DiskStatus;
import io.distfs.shared.inspect.Printable;
import io.distfs.shared.metrics.Metrics;
import io.distfs.shared.metrics.Timer;
import io.distfs.shared.runtime.Scheduler;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The disks of a server: those in its list, and new ones from its configuration. Thread-safe.
 *
 * <p>Until {@code disks} is set there is no list. {@code DATA/blocks} is then the only disk: it is
 * never taken out of service, and the server does not start without it.
 */
public final class Disks implements AutoCloseable {
  /** How often {@link #tick} is to be called. */
  public static final Duration TICK = Duration.ofMillis(250);

  private static final Logger LOG = LoggerFactory.getLogger(Disks.class);

  private final ReentrantLock lock = Scheduler.current().newLock();
  private final DiskContext context;
  private final DiskList list;
  private final List<Disk> disks = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Void> opened = new CompletableFuture<>();

  /** Chooses the sizes of a block store. */
  @FunctionalInterface
  public interface Sizes {
    BlockStoreSettings of(Path directory, boolean holdsMetadata);
  }

  /**
   * What the disks are made from.
   *
   * @param server the UUID of the data directory
   * @param guard admits disks by their progress marks
   * @param configured the current value of {@code disks}: absolute, normalized paths
   * @param directories opens block files, given their directory and record
   */
  public record Parts(
      FolderLayout layout,
      UUID server,
      RollbackGuard guard,
      Supplier<List<Path>> configured,
      Sizes sizes,
      BiFunction<Path, Path, BlockFileDirectory> directories,
      Metrics metrics) {}

  /**
   * Begins to open the disks.
   *
   * @throws FsException if the list is damaged, or there is none and {@code DATA/blocks} is
   *     unusable
   */
  public Disks(Parts parts) {
    context = new DiskContext(parts);
    list = context.list;
    if (list.exists()) {
      followConfiguration();
    } else {
      openBuiltIn();
    }
    export("disk_used_bytes", "Space that blocks take.", BlockUsage::usedBytes);
    export("disk_capacity_bytes", "Space for blocks.", BlockUsage::totalBytes);
  }

  private void openBuiltIn() {
    Disk only = new Disk(DiskContext.BUILT_IN, context);
    disks.add(only);
    var _ =
        only.startRequired()
            .whenComplete(
                (_, error) -> {
                  if (error != null) {
                    opened.completeExceptionally(error);
                  } else if (context.parts.configured().get().isEmpty()) {
                    opened.complete(null);
                  }
                });
  }

  private void export(String name, String help, ToLongFunction<BlockUsage> figure) {
    context
        .parts
        .metrics()
        .gauges(
            name,
            help,
            List.of("disk"),
            out ->
                open()
                    .forEach(
                        disk -> out.add((double) figure.applyAsLong(disk.usage()), disk.label())));
  }

  /**
   * Completes when each disk is open or known to be missing; exceptionally as {@link
   * BlockStore#opened} for an only disk.
   */
  public CompletableFuture<Void> opened() {
    return opened;
  }

  /** Whether any of them lies on the filesystem of the data directory. */
  public boolean sharesMetadataDisk() {
    return disks.stream().anyMatch(disk -> disk.open() != null && disk.sharesMetadataDisk());
  }

  /**
   * Follows the configuration and looks for hung I/O. Waits for no disk but the data directory's.
   */
  public void tick() {
    lock.lock();
    try {
      disks.forEach(Disk::tick);
      if (!list.exists()) {
        OpenDisk only = disks.getFirst().open();
        if (only == null) {
          return;
        }
        if (!context.parts.configured().get().isEmpty()) {
          createList(only);
        }
      }
      if (list.exists()) {
        followConfiguration();
      }
      boolean isSettled = disks.stream().allMatch(Disk::isSettled);
      shareFilesystems();
      if (isSettled) {
        opened.complete(null);
      }
    } finally {
      lock.unlock();
    }
  }

  /** Or each disk on a filesystem would count all of its free space. */
  private void shareFilesystems() {
    Map<Object, List<OpenDisk>> byFilesystem = new HashMap<>();
    for (Disk disk : disks) {
      OpenDisk open = disk.open();
      if (open != null && open.acceptsBlocks()) {
        byFilesystem.computeIfAbsent(disk.filesystem(), _ -> new ArrayList<>()).add(open);
      }
    }
    for (List<OpenDisk> sharing : byFilesystem.values()) {
      for (int rank = 0; rank < sharing.size(); rank++) {
        sharing.get(rank).store().setShare(new DeviceShare(rank, sharing.size()));
      }
    }
  }

  /** {@code DATA/blocks} stays a disk only if it holds blocks, or files that could not be read. */
  @GuardedBy("lock")
  private void createList(OpenDisk builtIn) {

    boolean isUnused = builtIn.isEmpty() && builtIn.store().statistics().ioErrors() == 0;
    DiskList.Use use = isUnused ? DiskList.Use.DRAINING : DiskList.Use.ACTIVE;
    list.put(new DiskList.Entry(DiskContext.BUILT_IN.toString(), context.parts.server(), use, ""));
    if (isUnused && builtIn.isEmpty()) { // again, now that it refuses uploads
      builtIn.store().removeEmptyFiles();
      forget(disks.getFirst());
    }
  }

  private void followConfiguration() {
    List<Path> configured = context.parts.configured().get();
    list.dropForgottenExcept(configured);
    Set<Path> wanted = new LinkedHashSet<>(list.paths());
    wanted.addAll(configured.isEmpty() ? List.of(DiskContext.BUILT_IN) : configured);
    for (Disk disk : disks) {
      if (!wanted.remove(disk.path())) {
        remove(disk);
      }
    }
    for (Path path : wanted) {
      Disk disk = new Disk(path, context);
      disk.start();
      disks.add(disk);
    }
  }

  void forget(Disk disk) {
    lock.lock();
    try {
      list.set(disk.path(), DiskList.Use.FORGOTTEN);
      remove(disk);
      LOG.info("disk {} is no longer used", context.absolute(disk.path()));
    } finally {
      lock.unlock();
    }
  }

  private void remove(Disk disk) {
    disks.remove(disk);
    disk.stop();
  }

  DiskContext context() {
    return context;
  }

  List<Disk> all() {
    return disks;
  }

  /** Those that are present, failing ones included. */
  List<OpenDisk> open() {
    List<OpenDisk> present = new ArrayList<>(disks.size());
    for (Disk disk : disks) {
      OpenDisk open = disk.open();
      if (open != null) {
        present.add(open);
      }
    }
    return present;
  }

  /** Reads memory only. */
  public List<DiskStatus> status() {
    return disks.stream()
        .flatMap(disk -> Stream.ofNullable(disk.status()))
        .sorted(Comparator.comparing(DiskStatus::path))
        .toList();
  }

  /** I/O and checksum errors since the start. */
  public long errors() {
    return context.errors.sum();
  }

  /** The durations of each disk's fsyncs. */
  public List<Timer> fsyncs() {
    return open().stream().map(disk -> disk.store().fsyncs()).toList();
  }

  /** The durations of reads and fsyncs, by the path in {@link #status} and by operation. */
  public Map<String, Map<String, Timer>> timers() {
    Map<String, Map<String, Timer>> timers = new HashMap<>();
    for (Disk disk : disks) {
      OpenDisk open = disk.open();
      if (open != null) {
        timers.put(
            Printable.of(context.absolute(disk.path()).toString()),
            Map.of("read", open.store().readTimes(), "fsync", open.store().fsyncs()));
      }
    }
    return timers;
  }

  /** After the last {@link #tick}. */
  @Override
  public void close() {
    opened.cancel(false);
    disks.forEach(Disk::stop);
    context.workers.shutdown();
    try {
      for (Disk disk : disks) {
        disk.awaitStop();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
