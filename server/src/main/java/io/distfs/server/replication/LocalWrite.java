package io.distfs.server.replication;

import io.distfs.server.block.BlockWriter;
import io.distfs.server.block.CommittedBlock;
import io.distfs.server.block.FsyncBatch;
import io.distfs.server.disk.DiskArray;
import io.distfs.server.disk.DiskChoice;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.message.BlockPiece;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.transport.Payload;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This server's own copy of a block on its way in. Pieces are written on the pool, in order: what
 * waits for the disk must not hold up an event loop. Thread-safe.
 */
final class LocalWrite {
  private static final Logger LOG = LoggerFactory.getLogger(LocalWrite.class);

  private final Opener store;
  private final BlockPiece first;
  private final Executor pool;
  private final SerialQueue queue;
  private final CompletableFuture<CommittedBlock> done = new CompletableFuture<>();

  private final CompletableFuture<Void> written = new CompletableFuture<>();
  private volatile @Nullable FsyncBatch fsyncs;

  /** What the queue's tasks will write, in their order. */
  private final Queue<Payload> waiting = new ConcurrentLinkedQueue<>();

  /** Confined to the queue's tasks. */
  private @Nullable BlockWriter writer;

  /** Begins a block on a disk. */
  @FunctionalInterface
  interface Opener {
    BlockWriter begin(BlockId block, int length, BlockPiece.Hint hint);
  }

  /** One on a disk of the array. If that refuses it, the block is still forwarded. */
  static LocalWrite on(DiskArray disks, BlockPiece first) {
    try {
      DiskChoice choice = disks.choose(first.block());
      return new LocalWrite(choice::begin, first, choice.writers());
    } catch (FsException e) {
      return new LocalWrite(
          (_, _, _) -> {
            throw e;
          },
          first,
          Runnable::run);
    }
  }

  LocalWrite(Opener store, BlockPiece first, Executor pool) {
    this.store = store;
    this.first = first;
    this.pool = pool;
    this.queue = new SerialQueue(pool);
    var _ =
        done.whenComplete(
            (_, _) -> {
              dropWaiting();
              written.complete(null);
            });
  }

  /**
   * Before their first chunks: no fsync starts on a disk until each of its blocks is written or has
   * failed.
   */
  static void shareFsync(List<LocalWrite> batch) {
    // Each disk has its own pool, and one that hangs must not hold up the others.
    batch.stream()
        .collect(Collectors.groupingBy(one -> one.pool, LinkedHashMap::new, Collectors.toList()))
        .values()
        .forEach(LocalWrite::shareOnOneDisk);
  }

  private static void shareOnOneDisk(List<LocalWrite> batch) {
    FsyncBatch shared = new FsyncBatch();
    batch.forEach(one -> one.fsyncs = shared);
    var _ =
        CompletableFuture.allOf(
                batch.stream().map(one -> one.written).toArray(CompletableFuture<?>[]::new))
            .thenRun(shared::release);
  }

  /** Completes when the block is forced; exceptionally with FsException when it never will be. */
  CompletableFuture<CommittedBlock> done() {
    return done;
  }

  /**
   * As {@link #done()}, TimeoutException after that time. What still waits for the disk then is not
   * written any more: its writer has been told, and sends it anew.
   */
  CompletableFuture<CommittedBlock> doneWithin(long millis) {
    return Scheduler.current()
        .orTimeout(done, Duration.ofMillis(millis))
        .whenComplete(
            (_, error) -> {
              if (error instanceof TimeoutException) {
                abandonSoon();
              }
            });
  }

  private void abandonSoon() {
    if (!queue.execute(this::abandon)) {
      LOG.warn("space for block {} stays taken until the next start", first.block());
    }
  }

  private void abandon() {
    if (writer != null) {
      writer.abandon();
      writer = null;
    }
  }

  /** Queues a piece; takes over the payload. */
  void add(BlockPiece piece, Payload payload, boolean last) {
    waiting.add(payload);
    boolean taken =
        queue.execute(
            () -> {
              Payload next = waiting.poll();
              if (next != null) {
                try (next) {
                  write(piece, next, last);
                }
              }
            });
    if (!taken) { // never here: the network's thread would wait for the disk with the others
      done.completeExceptionally(
          new FsException(Errno.EAGAIN, "too many blocks wait for the disk of this server"));
    }
    if (done.isDone()) {
      dropWaiting();
    }
  }

  /**
   * Once the block has ended, however it did: on a disk that hangs the tasks may never come, and
   * the memory is wanted for what else the network brings.
   */
  private void dropWaiting() {
    for (Payload next = waiting.poll(); next != null; next = waiting.poll()) {
      next.close();
    }
  }

  /** Gives the block up, of which more pieces should have come. */
  void giveUp(FsException why) {
    if (done.completeExceptionally(why)) {
      abandonSoon();
    }
  }

  private void write(BlockPiece piece, Payload payload, boolean last) {
    if (done.isDone()) {
      return;
    }
    try {
      BlockWriter open = writer;
      if (open == null) {
        open = store.begin(first.block(), first.length(), first.hint());
        writer = open;
      }
      open.write(piece.offset(), Payloads.contiguous(payload), piece.checksums());
      if (last) {
        writer = null; // the commit owns the block from here on
        var _ =
            open.commit(fsyncs)
                .whenComplete(
                    (block, error) -> {
                      if (error == null) {
                        done.complete(block);
                      } else {
                        done.completeExceptionally(error);
                      }
                    });
        written.complete(null);
      }
    } catch (FsException e) {
      done.completeExceptionally(e);
    } catch (InternalError e) {
      // How the JVM tells of an I/O error under a mapping.
      done.completeExceptionally(
          new FsException(Errno.EIO, "block " + first.block() + ": the device failed", e));
    } catch (RuntimeException e) {
      LOG.error("writing block {} failed on a broken invariant", first.block(), e);
      done.completeExceptionally(
          new FsException(Errno.EIO, "block " + first.block() + " could not be written: " + e, e));
    }
  }
}
