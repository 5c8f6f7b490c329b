package io.distfs.server.disk;

import io.distfs.server.block.BlockStore;
import io.distfs.shared.config.ByteSize;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.health.DiskStatus;
import io.distfs.shared.maintenance.DiskRequest;
import io.distfs.shared.maintenance.JobProgress;
import io.distfs.shared.runtime.Scheduler;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Carries out {@code distfs disks drain} and {@code forget} on the server that has the disk.
 * Thread-safe.
 */
public final class DiskCommands {
  private final ReentrantLock lock = Scheduler.current().newLock();
  private final Disks disks;
  private final DiskContext context;

  /** For these disks, which stay the caller's. */
  public DiskCommands(Disks disks) {
    this.disks = disks;
    this.context = disks.context();
  }

  /** A refusal is a failed job. ENOENT for an unknown disk, EAGAIN while the server starts. */
  public JobProgress execute(DiskRequest request) {
    lock.lock();
    try {
      if (!disks.opened().isDone()) {
        throw new FsException(
            Errno.EAGAIN, "server " + request.server() + " is still opening its disks");
      }
      Disk disk = find(request);
      String name = "disk " + request.path() + " of server " + request.server();
      if (!context.list.exists()) {
        return JobProgress.failed(
            name + " is its only one; add another with 'disks' in server.yaml");
      }
      if (!context.list.expects(disk.path())) {
        return JobProgress.failed(name + " is not in use; remove it from 'disks' in server.yaml");
      }
      return switch (request.action()) {
        case DRAIN -> drain(disk, name);
        case POLL_DRAIN -> progress(disk, name);
        case CANCEL_DRAIN -> {
          context.list.set(disk.path(), DiskList.Use.ACTIVE);
          yield JobProgress.done(name + " is not draining");
        }
        case FORGET -> forget(disk, name);
      };
    } finally {
      lock.unlock();
    }
  }

  private Disk find(DiskRequest request) {
    return disks.all().stream()
        .filter(disk -> context.absolute(disk.path()).toString().equals(request.path()))
        .findFirst()
        .orElseThrow(
            () ->
                new FsException(
                    Errno.ENOENT,
                    "server %s has no disk %s; it has %s"
                        .formatted(
                            request.server(),
                            request.path(),
                            disks.status().stream().map(DiskStatus::path).toList())));
  }

  private JobProgress drain(Disk disk, String name) {
    OpenDisk open = disk.open();
    if (open != null && open.isResponsive()) {
      long used = open.usage().usedBytes();
      long free =
          disks.open().stream()
              .filter(other -> !other.equals(open) && other.isInService())
              .mapToLong(
                  other ->
                      other.acceptsBlocks()
                          ? other.usage().freeBytes()
                          : -other.usage().usedBytes())
              .sum();
      if (open.acceptsBlocks() && free <= used) {
        return JobProgress.failed(
            "%s holds %s, and the server's other disks have %s free; add a disk, or use 'distfs servers drain'"
                .formatted(name, ByteSize.about(used), ByteSize.about(Math.max(0, free))));
      }
      open.setDrainObstacle("");
      context.list.set(disk.path(), DiskList.Use.DRAINING);
    }
    return progress(disk, name);
  }

  private JobProgress progress(Disk disk, String name) {
    OpenDisk open = disk.open();
    if (open == null || !open.isResponsive()) {
      return JobProgress.failed(
          name + " cannot be read; 'distfs heal' restores its blocks from other servers");
    }
    if (open.acceptsBlocks()) {
      return JobProgress.failed("the drain of " + name + " was cancelled");
    }
    if (open.isEmpty()) {
      return JobProgress.done(name + " holds no block; 'distfs disks forget' releases it");
    }
    JobProgress moving =
        JobProgress.running("moving the blocks of " + name, open.usage().usedBytes());
    String obstacle = open.drainObstacle();
    return obstacle.isEmpty()
        ? moving
        : moving.as(JobProgress.State.FAILED, name + ": " + obstacle);
  }

  private JobProgress forget(Disk disk, String name) {
    if (disk.isOpening()) {
      throw new FsException(Errno.EAGAIN, name + " is being opened");
    }
    OpenDisk open = disk.open();
    if (open != null && open.isResponsive()) {
      if (open.acceptsBlocks() || !open.isEmpty()) {
        return JobProgress.failed(
            name + " is not drained; run 'distfs disks drain' with --wait first");
      }
      if (open.isInService()) {
        open.run(BlockStore::removeEmptyFiles);
      }
    }
    String warning =
        open != null && open.isEmpty()
            ? ""
            : "\nIt was not drained: keep it until 'distfs heal --wait' succeeds. See docs/operations/disks.md#identity";
    disks.forget(disk);
    return JobProgress.done(
        name
            + " is forgotten"
            + (context.parts.configured().get().contains(disk.path())
                ? "; mount an empty disk there, or remove it from 'disks' in server.yaml"
                : "")
            + warning);
  }
}
