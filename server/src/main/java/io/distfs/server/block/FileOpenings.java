package io.distfs.server.block;

import io.distfs.shared.error.FsException;
import io.distfs.shared.runtime.Futures;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.runtime.ThreadKind;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the files of a store, several at a time: each waits for its tables to come from the disk.
 * Used once.
 */
final class FileOpenings {
  private static final Logger LOG = LoggerFactory.getLogger(FileOpenings.class);
  private static final int THREADS = 4;

  /** After a crash opening takes minutes on hard disks: whoever waits is told. */
  private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final IntConsumer opening;
  private final BooleanSupplier isStopped;
  private final AtomicInteger done = new AtomicInteger();
  private final AtomicLong toldNanos = new AtomicLong(Scheduler.current().nanos());
  private volatile boolean failed;

  /**
   * @param opening opens the file of a number; called by several threads
   * @param isStopped whether the rest is to be left out
   */
  FileOpenings(IntConsumer opening, BooleanSupplier isStopped) {
    this.opening = opening;
    this.isStopped = isStopped;
  }

  /**
   * Returns when all files are open.
   *
   * @throws FsException of the first file that cannot be; no other is begun then
   */
  void run(List<Integer> numbers) {
    int threads = Math.clamp(numbers.size(), 1, THREADS);
    try (ExecutorService pool =
        Executors.newFixedThreadPool(
            threads, Scheduler.current().threads(ThreadKind.PLATFORM, "distfs-block-open-"))) {
      List<CompletableFuture<Void>> openings = new ArrayList<>();
      for (int number : numbers) {
        openings.add(CompletableFuture.runAsync(() -> open(number, numbers.size()), pool));
      }
      openings.forEach(FileOpenings::await);
    }
  }

  private void open(int number, int count) {
    if (failed || isStopped.getAsBoolean()) {
      return;
    }
    boolean whole = false;
    try {
      opening.accept(number);
      whole = true;
    } finally {
      failed |= !whole;
    }
    int now = done.incrementAndGet();
    long told = toldNanos.get();
    if (Scheduler.current().nanos() - told > PROGRESS_NANOS
        && toldNanos.compareAndSet(told, Scheduler.current().nanos())) {
      LOG.info("opened {} of {} block files", now, count);
    }
  }

  private static void await(CompletableFuture<Void> opening) {
    switch (Futures.awaitFailure(opening)) {
      case null -> {}
      case Error fatal -> throw fatal;
      case Throwable failure -> throw Futures.unchecked(failure);
    }
  }
}
