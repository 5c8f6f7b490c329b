package io.distfs.client.backup;

import io.distfs.client.call.Waiting;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.FilesystemStatistics;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Query;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.setting.Setting;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Lets a restore that is larger than the disks wait while its data moves to a storage class. It
 * acts before the disks are full, since other users need them too. Not thread-safe, but for {@link
 * #setClass}.
 */
final class RestoreSpace {
  /** Servers report their space each second, so recent writes may not show. */
  private static final Duration REPORT_AGE_MAX = Duration.ofSeconds(3);

  /** This part of the capacity stays free. */
  private static final int RESERVE_ONE_IN = 8;

  private static final long STEP_BYTES_MIN = 4 << 20;
  private static final long STEP_BYTES_MAX = 1 << 30;

  private final TargetFiles target;
  private final InodeId top;
  private final Consumer<InodeId> migration;
  private final BackupListener listener;
  private final Deque<Step> recent = new ArrayDeque<>();
  private final Set<Long> refusedClasses = ConcurrentHashMap.newKeySet();
  private volatile boolean canMigrate;
  private long stepBytes;
  private long writtenBytes;

  private record Step(long endNanos, long bytes) {}

  RestoreSpace(
      TargetFiles target, InodeId top, Consumer<InodeId> migration, BackupListener listener) {
    this.target = target;
    this.top = top;
    this.migration = migration;
    this.listener = listener;
    canMigrate =
        ((Answer.Settings) target.client().metadata().query(new Query.GetSettings(top)))
                .settings()
                .get(Setting.CLASS)
            != Setting.OFF;
  }

  /** Gives a directory the class that it had, if this cluster can provide it. */
  void setClass(InodeId directory, Item.Node node) {
    Long number = node.settings().get(Setting.CLASS);
    try {
      target.setSettings(directory, node, Setting.CLASS::equals);
      if (number != null && number != Setting.OFF) {
        canMigrate = true;
      }
    } catch (FsException e) {
      if (e.errno() != Errno.ENODEV || number == null) {
        throw e;
      }
      if (refusedClasses.add(number)) {
        listener.notice(
            "class="
                + StorageClass.of(number)
                + " is not restored: this cluster lacks the servers or a writable store for it");
      }
    }
  }

  /**
   * To be called before each write.
   *
   * @param flush commits all earlier ones
   */
  void reserve(int bytes, Runnable flush) {
    writtenBytes += bytes;
    if (writtenBytes > stepBytes && canMigrate) {
      flush.run();
      long now = Scheduler.current().nanos();
      recent.add(new Step(now, writtenBytes));
      recent.removeIf(step -> now - step.endNanos > REPORT_AGE_MAX.toNanos());
      writtenBytes = 0;
      stepBytes = Math.clamp(awaitRoom() / 2, STEP_BYTES_MIN, STEP_BYTES_MAX);
    }
  }

  /** Returns how much may be written. If migration frees too little, the reserve is used too. */
  private long awaitRoom() {
    long room = room(statistics()) - recent.stream().mapToLong(Step::bytes).sum();
    if (room >= 2 * STEP_BYTES_MIN) {
      return room;
    }
    listener.notice("waiting for restored data to move to its storage class");
    migration.accept(top);
    Waiting.pause(REPORT_AGE_MAX);
    recent.clear();
    FilesystemStatistics after = statistics();
    return room(after) >= 2 * STEP_BYTES_MIN ? room(after) : after.freeBytes();
  }

  private static long room(FilesystemStatistics space) {
    return space.freeBytes() - space.totalBytes() / RESERVE_ONE_IN;
  }

  private FilesystemStatistics statistics() {
    return ((Answer.Statistics) target.client().metadata().query(new Query.StatFilesystem()))
        .statistics();
  }
}
