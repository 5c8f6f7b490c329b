package io.distfs.server.disk;

import io.distfs.server.block.BlockStore;
import io.distfs.server.block.BlockStoreSettings;
import io.distfs.server.block.BlockUsage;
import io.distfs.server.block.medium.IoWatch;
import io.distfs.server.block.medium.WatchedDirectory;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import io.distfs.shared.health.DiskStatus;
import io.distfs.shared.inspect.Printable;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.runtime.ThreadKind;
import io.distfs.shared.sizing.DiskKind;
import io.distfs.shared.sizing.Hardware;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One path for blocks, and a thread that opens the disk there whenever it is present. Only that
 * thread waits for the disk. Thread-safe.
 *
 * <pre>
 *            label found             I/O hangs
 *  missing --------------> in service <--------> failing
 *     ^      label gone      |    +--- I/O errors ---^ |
 *     +----------------------+------------------------+
 * </pre>
 */
final class Disk {
  static final long STALLED_TICKS = Duration.ofSeconds(2).dividedBy(Disks.TICK);
  static final long HUNG_TICKS = Duration.ofSeconds(30).dividedBy(Disks.TICK);
  static final String HUNG = "I/O has hung for 30 s";

  private static final Logger LOG = LoggerFactory.getLogger(Disk.class);

  /** Opening reads all tables, which a bad disk should not have to do without a pause. */
  private static final Duration REOPEN_PAUSE = Duration.ofSeconds(10);

  /** Finding a filesystem's size reads the mount table. */
  private static final long RESIZE_TICKS = Duration.ofSeconds(2).dividedBy(Disks.TICK);

  private static final Duration IDLE_POLL = Duration.ofMillis(10);
  private static final long STOP_TICKS = Duration.ofSeconds(5).dividedBy(Disks.TICK);

  private final Path path;
  private final DiskContext context;
  private final DiskAdmission admission;
  private final WriteProbe writeProbe = new WriteProbe();
  private final IoWatch watch = new IoWatch();
  private final Thread thread =
      Scheduler.current().newThread(ThreadKind.DAEMON, "distfs-disk-probe", this::run);
  private volatile @Nullable OpenDisk open;
  private volatile String absence = "";
  private volatile boolean settled;
  private volatile boolean returning;
  private volatile boolean stopped;
  private volatile boolean sharesMetadataDisk;
  private volatile Object filesystem = this;

  /** Confined to the thread once that runs. */
  private @Nullable Object fingerprint;

  private long probes;

  Disk(Path path, DiskContext context) {
    this.path = path;
    this.context = context;
    this.admission = new DiskAdmission(path, context);
  }

  void start() {
    thread.start();
  }

  /** For a server's only disk, without which it does not start: errors reach the caller. */
  CompletableFuture<Void> startRequired() {
    try {
      OpenDisk disk = take();
      publish(disk);
      start();
      return disk.store().opened();
    } catch (IOException e) {
      throw new FsException(Errno.EIO, context.absolute(path) + ": " + Reasons.of(e), e);
    }
  }

  /** As it is listed. */
  Path path() {
    return path;
  }

  /** Null while it is missing. */
  @Nullable OpenDisk open() {
    OpenDisk disk = open;
    return disk != null && disk.store().isOpen() ? disk : null;
  }

  /** Whether its blocks take space from the metadata. */
  boolean sharesMetadataDisk() {
    return sharesMetadataDisk;
  }

  /** Equal for the disks on one filesystem; known once it is open. */
  Object filesystem() {
    return filesystem;
  }

  /** Whether the first attempt to open it has an outcome. */
  boolean isSettled() {
    return settled;
  }

  /** Whether it is not open only because its tables have yet to be read. */
  boolean isOpening() {
    return open == null && (!settled || returning);
  }

  /** Null until it is settled, and where no disk is expected. */
  @Nullable DiskStatus status() {
    String name = Printable.of(context.absolute(path).toString());
    OpenDisk disk = open();
    if (disk == null) {
      String why = absence;
      return why.isEmpty()
          ? null
          : new DiskStatus(name, DiskStatus.State.MISSING, Printable.of(why), 0, 0);
    }
    DiskStatus.State state = DiskStatus.State.OK;
    String detail = "";
    if (!disk.isInService()) {
      state = DiskStatus.State.FAILING;
      detail = disk.fault();
    } else if (!disk.acceptsBlocks()) {
      state = DiskStatus.State.DRAINING;
      detail = disk.isEmpty() ? "empty, ready for 'distfs disks forget'" : disk.drainObstacle();
    } else if (path.isAbsolute() && !context.parts.configured().get().contains(path)) {
      detail = "no longer in 'disks', but in use until it is drained and forgotten";
    } else if (path.isAbsolute() && sharesMetadataDisk) {
      detail = "on the filesystem of the data directory; is its own disk mounted?";
    }
    BlockUsage usage = disk.usage();
    return new DiskStatus(name, state, Printable.of(detail), usage.usedBytes(), usage.totalBytes());
  }

  /** See {@link Disks#tick}. */
  void tick() {
    long ageTicks = watch.tick();
    OpenDisk disk = open();
    if (disk != null) {
      disk.supervise(ageTicks);
    } else if (ageTicks == HUNG_TICKS) {
      setAbsent(HUNG);
    }
  }

  private void run() {
    while (!stopped) {
      try {
        OpenDisk disk = open;
        if (disk == null) {
          attach();
        } else if (disk.store().isOpen()) {
          probe(disk);
        }
      } catch (FsException | IOException e) {
        failed(e);
      } catch (RuntimeException | Error e) { // the top of the thread
        LOG.error("checking disk {} failed unexpectedly", path, e);
        failed(e);
        pause(REOPEN_PAUSE);
      }
      pause(Disks.TICK);
    }
    OpenDisk last = open;
    if (last != null && last.fault().isEmpty()) {
      last.marks().update();
    }
    detach();
  }

  private void failed(Throwable cause) {
    String why = cause instanceof FsException known ? known.detail() : Reasons.of(cause);
    if (open != null && (!context.list.exists() || why.contains("Too many open files"))) {
      LOG.debug("disk {} stays in use: {}", path, why);
      return;
    }
    boolean isVacant =
        context.list.is(path, DiskList.Use.FORGOTTEN)
            && cause instanceof FsException known
            && (known.errno() == Errno.ESTALE || known.errno() == Errno.EIO);
    setAbsent(isVacant ? "" : why);
    detach();
  }

  private void setAbsent(String why) {
    if (!why.isEmpty() && !why.equals(absence) && !stopped) {
      LOG.error("disk {} is missing: {}", context.absolute(path), why);
    }
    absence = why;
    returning = false;
    settled = true;
  }

  private OpenDisk take() throws IOException {
    UUID id = watch.get(admission::admit);
    DiskDirectory files = admission.files();
    sharesMetadataDisk = watch.get(() -> files.sharesFilesystemWith(context.parts.layout().root()));
    filesystem = watch.get(files::filesystem);
    BlockStoreSettings sizes = watch.get(() -> admission.sizes(sharesMetadataDisk));
    MarkWriter marks = new MarkWriter(files.blocks(), context.parts.guard(), watch);
    WatchedDirectory directory =
        new WatchedDirectory(
            watch.get(() -> context.parts.directories().apply(files.blocks(), files.blockRecord())),
            watch);
    try {
      fingerprint = watch.get(admission::fingerprint);
      DiskKind kind = watch.get(() -> Hardware.diskOf(files.blocks()));
      BlockStore store =
          BlockStore.openInBackground(directory, sizes, id, Hardware.sizes().diskThreads(kind));
      return new OpenDisk(new OpenDisk.Device(path, kind), context, directory, store, marks);
    } catch (IOException | RuntimeException | Error e) {
      directory.close();
      throw e;
    }
  }

  private void attach() throws IOException {
    OpenDisk disk = take();
    if (!absence.isEmpty()) {
      returning = true;
      absence = "it is back, and its block tables are being read";
    }
    CompletableFuture<Void> opened = disk.store().opened();
    while (!opened.isDone() && !stopped) {
      pause(IDLE_POLL);
    }
    if (disk.store().isOpen()) {
      disk.sample();
      publish(disk);
      LOG.info("disk {} is in use, with {} blocks", context.absolute(path), disk.usage().blocks());
      return;
    }
    disk.withdraw();
    disk.close();
    if (opened.state() == Future.State.FAILED) {
      failed(opened.exceptionNow());
      pause(REOPEN_PAUSE);
    }
  }

  private void publish(OpenDisk disk) {
    disk.export(context.parts.metrics());
    open = disk;
    context.generation.incrementAndGet();
    settled = true;
  }

  private void probe(OpenDisk disk) throws IOException {
    if (context.list.exists()) {
      if (!watch.get(admission::fingerprint).equals(fingerprint)) {
        throw new FsException(Errno.ENXIO, "its files were replaced while they were open");
      }
      Path blocks = admission.files().blocks();
      if (watch.get(() -> !Files.isWritable(blocks) && Files.exists(blocks))) {
        disk.fail("it has become read-only");
      }
      if (disk.isInService()) {
        writeProbe
            .tick(() -> watch.run(() -> WriteProbe.touch(blocks)))
            .ifPresent(why -> disk.fail("it takes no writes: " + why));
      }
    }
    if (++probes % MarkWriter.PERIOD_TICKS == 0 && disk.isInService()) {
      disk.marks().update();
    }
    if (probes % RESIZE_TICKS == 0) {
      disk.store().resize(watch.get(() -> admission.sizes(sharesMetadataDisk)));
    }
    disk.readFreeSpace();
    disk.sample();
  }

  /** Waits for the last user: a write that hung must not reach files that were opened again. */
  private void detach() {
    OpenDisk disk = open;
    if (disk != null) {
      open = null;
      disk.withdraw();
      while (disk.isInUse() || (disk.store().isPinned() && !context.workers.isShutdown())) {
        Scheduler.current().parkNanos(IDLE_POLL.toNanos());
      }
      disk.close();
    }
  }

  private void pause(Duration time) {
    if (!stopped) {
      Scheduler.current().parkNanos(time.toNanos());
    }
  }

  /** Has the disk closed, without waiting for that. */
  void stop() {
    OpenDisk disk = open;
    if (disk != null) {
      disk.withdraw();
    }
    stopped = true;
    LockSupport.unpark(thread);
  }

  /** Waits until it is closed, unless it hangs. */
  void awaitStop() throws InterruptedException {
    while (!Scheduler.current().join(thread, Disks.TICK)) {
      if (watch.tick() >= (context.list.exists() ? STOP_TICKS : HUNG_TICKS)) {
        LOG.warn("disk {} does not respond, and is left as after a crash", context.absolute(path));
        return;
      }
    }
  }
}
