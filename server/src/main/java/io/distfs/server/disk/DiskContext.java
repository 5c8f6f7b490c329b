package io.distfs.server.disk;

import io.distfs.shared.health.DiskStatus;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.runtime.Scheduler;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;

/** What the disks of one server share. Thread-safe. */
final class DiskContext {
  /** How {@code DATA/blocks} is listed: relative, since a data directory can be moved. */
  static final Path BUILT_IN = Path.of("blocks");

  /**
   * Each hung disk keeps one thread for each caller that it had, of which there are fewer than 128.
   */
  private static final int WORKERS_MAX = 128 * DiskStatus.DISKS_MAX;

  final Disks.Parts parts;
  final DiskList list;

  /** Runs I/O for threads that serve all disks, and so must not hang with one. */
  final ExecutorService workers =
      Scheduler.current().newCachedPool("distfs-disk-io-", WORKERS_MAX, Duration.ofMinutes(10));

  /** Raised after a disk has entered or left service. */
  final AtomicLong generation = new AtomicLong();

  final LongAdder errors = new LongAdder();
  volatile Consumer<BlockId> damageListener = _ -> {};

  DiskContext(Disks.Parts parts) {
    this.parts = parts;
    this.list = new DiskList(parts.layout().disks());
  }

  Path absolute(Path listed) {
    return parts.layout().root().resolve(listed).toAbsolutePath().normalize();
  }
}
