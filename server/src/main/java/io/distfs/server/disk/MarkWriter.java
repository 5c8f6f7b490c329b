package io.distfs.server.disk;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.server.block.medium.IoWatch;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.runtime.Scheduler;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the {@link ProgressMark} of one open disk up to date. Thread-safe; waits for that disk.
 *
 * <p>A failure leaves the older mark, which weakens the guard but harms no block. Whether the disk
 * is broken is for the write probe to say.
 */
final class MarkWriter {
  /** The commits of this time before a crash may be missing from the mark. */
  static final long PERIOD_TICKS = Duration.ofSeconds(1).dividedBy(Disks.TICK);

  private static final Logger LOG = LoggerFactory.getLogger(MarkWriter.class);

  private final ReentrantLock lock = Scheduler.current().newLock();
  private final Path blocks;
  private final RollbackGuard guard;
  private final IoWatch watch;
  private volatile @Nullable ProgressMark mark;

  @GuardedBy("lock")
  private boolean hasWarned;

  /** ENXIO if the disk is ahead of the metadata. */
  MarkWriter(Path blocks, RollbackGuard guard, IoWatch watch) throws IOException {
    this.blocks = blocks;
    this.guard = guard;
    this.watch = watch;
    mark = watch.get(() -> Optional.ofNullable(guard.admit(blocks))).orElse(null);
  }

  /** Before a block is stored: records its grant. That takes one fsync for each grant at most. */
  void cover(BlockId block) {
    ProgressMark known = mark;
    if ((known == null || block.value() >= known.nextBlock()) && guard.hasGrantedSince(known)) {
      replace(known);
    }
  }

  /** Records the progress, if there was any. */
  void update() {
    replace(mark);
  }

  /** The lock is held across the fsync, since the other writers need the same mark. */
  private void replace(@Nullable ProgressMark outdated) {
    lock.lock();
    try {
      try {
        ProgressMark next = guard.successor(mark);
        if (next != null && (Objects.equals(mark, outdated) || guard.hasGrantedSince(mark))) {
          watch.run(() -> next.write(blocks));
          mark = next;
          hasWarned = false;
        }
      } catch (IOException | FsException e) {
        if (!hasWarned) {
          LOG.warn(
              "{} is not updated, so a rollback of the metadata may go unnoticed: {}",
              ProgressMark.file(blocks),
              e.getMessage());
        }
        hasWarned = true;
      }
    } finally {
      lock.unlock();
    }
  }
}
