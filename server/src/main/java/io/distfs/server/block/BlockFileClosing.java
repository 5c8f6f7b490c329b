package io.distfs.server.block;

import io.distfs.shared.error.FsException;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.runtime.ThreadKind;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Leaves block files in order, many at a time: each changed one takes up to three fsyncs, and one
 * after the other a thousand of them took a hard disk longer than whoever stops a server waits.
 * Used once; its threads end with {@link #run}.
 */
final class BlockFileClosing {
  private static final Logger LOG = LoggerFactory.getLogger(BlockFileClosing.class);

  /** Files closed at once: the filesystem puts what they force into the same commits. */
  static final int THREADS = 32;

  private final Queue<BlockFile> files;
  private final long reserveBytes;
  private final long deadline;

  /**
   * @param reserveBytes see {@link StoredList#write}
   * @param nanosMax how long to wait for blocks in use, all together
   */
  BlockFileClosing(Collection<BlockFile> files, long reserveBytes, long nanosMax) {
    this.files = new ConcurrentLinkedQueue<>(files);
    this.reserveBytes = reserveBytes;
    this.deadline = Scheduler.current().nanos() + nanosMax;
  }

  /**
   * Closes every file that nobody uses within the time; others stay mapped as they are. Comes back
   * when no thread is at work on a file any more: then another process may have the directory.
   */
  void run() {
    List<Thread> helpers = new ArrayList<>();
    int wanted = Math.min(THREADS, files.size()) - 1;
    try {
      for (int i = 0; i < wanted; i++) {
        helpers.add(
            Scheduler.current().start(ThreadKind.PLATFORM, "block-close-" + i, this::closeAll));
      }
    } catch (OutOfMemoryError e) { // "unable to create native thread": then with fewer
      LOG.warn("{} threads close the block files, {} wanted", helpers.size() + 1, wanted + 1, e);
    }
    closeAll();
    helpers.forEach(BlockFileClosing::join);
  }

  private void closeAll() {
    for (BlockFile file = files.poll(); file != null; file = files.poll()) {
      close(file);
    }
  }

  private void close(BlockFile file) {
    try {
      if (!file.pins().awaitEmpty(deadline - Scheduler.current().nanos())) {
        LOG.warn("{}: blocks still in use; left as after a crash", file.name());
      } else {
        if (!file.isSealed() && file.hasDeletedUnits()) {
          file.awaitSync();
        }
        file.list().write(reserveBytes);
        file.end();
      }
    } catch (FsException e) {
      LOG.warn("{}: not closed cleanly; the next start scans it: {}", file.name(), e.detail());
      file.end(); // or its disk could not be unmounted
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      LOG.warn("{}: interrupted; left as after a crash", file.name());
    }
  }

  /** Waits for a thread, through interrupts: what it does is bounded, and must end before us. */
  private static void join(Thread helper) {
    boolean interrupted = false;
    while (helper.isAlive()) {
      try {
        helper.join();
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
