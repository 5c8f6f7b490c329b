package io.distfs.server.replication;

import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.transport.Responder;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Tells a busy disk from a failing one by how fast its queue of reads moves. Behind a busy disk a
 * read reports progress and waits. Behind a failing one its client times out, and tries another
 * replica. Thread-safe.
 */
final class ReadQueues {
  /** So long after the last progress, the client has asked another server, or this one again. */
  static final long AWAITED_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

  /** Between two polls, half a second apart. A seeking hard disk does several times as many. */
  static final int BUSY_READS_MIN = 8;

  /** At that rate, a shorter queue drains within the client's timeout. */
  static final int LONG_QUEUE_READS = 32;

  private final LongSupplier nanoClock;

  /** Weak, since a disk that is opened again has a new pool. */
  private final Map<Executor, Counts> disks = Collections.synchronizedMap(new WeakHashMap<>());

  private record Counts(AtomicLong entered, AtomicLong ended) {}

  ReadQueues(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  Ticket ticket(Responder responder) {
    return new Ticket(responder);
  }

  private Counts countsOf(Executor disk) {
    return disks.computeIfAbsent(disk, _ -> new Counts(new AtomicLong(), new AtomicLong()));
  }

  /** One request, which may queue for several disks. */
  final class Ticket {
    private final Responder responder;
    private volatile long progressNanos = nanoClock.getAsLong();

    private Ticket(Responder responder) {
      this.responder = responder;
    }

    /** The pool of a disk, for a task of this request. */
    Executor on(Executor disk) {
      return task -> {
        disk.execute(
            () -> {
              try {
                task.run();
              } finally {
                leave(disk);
              }
            });
        enter(disk);
      };
    }

    /** Counts a read of this request into a disk's queue, for a task that it may share. */
    void enter(Executor disk) {
      Counts counts = countsOf(disk);
      long position = counts.entered.incrementAndGet();
      if (position - counts.ended.get() > LONG_QUEUE_READS) {
        reportUntil(position, counts.ended);
      }
    }

    /** The disk has dealt with that read. */
    void leave(Executor disk) {
      countsOf(disk).ended.incrementAndGet();
    }

    /** The disk's pool has rejected that read, which is no progress. */
    void withdraw(Executor disk) {
      countsOf(disk).entered.decrementAndGet();
    }

    private void reportUntil(long position, AtomicLong ended) {
      AtomicLong seen = new AtomicLong(ended.get());
      responder.reportProgressWhile(
          () -> {
            long now = ended.get();
            long before = seen.getAndSet(now);
            boolean advances = before < position && now - before >= BUSY_READS_MIN;
            if (advances) {
              progressNanos = nanoClock.getAsLong();
            }
            return advances;
          });
    }

    /** The same result, or EAGAIN once the client has stopped waiting for it. */
    CompletableFuture<Void> whileAwaited(CompletableFuture<Void> reads) {
      long leftNanos = AWAITED_NANOS_MAX - (nanoClock.getAsLong() - progressNanos);
      if (leftNanos <= 0) {
        return CompletableFuture.failedFuture(ReadFanOut.busy());
      }
      return Scheduler.current()
          .orTimeout(reads.copy(), Duration.ofNanos(leftNanos))
          .exceptionallyCompose(_ -> reads.isDone() ? reads : whileAwaited(reads));
    }

    /** A read is carried out only while its client waits: else a slow disk never recovers. */
    void requireAwaited() {
      if (nanoClock.getAsLong() - progressNanos > AWAITED_NANOS_MAX) {
        throw ReadFanOut.busy();
      }
    }
  }
}
