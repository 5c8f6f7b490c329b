package io.distfs.server.replication;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.server.block.BlockData;
import io.distfs.server.block.medium.ReadBatch;
import io.distfs.server.disk.DiskArray;
import io.distfs.shared.error.FsException;
import io.distfs.shared.message.BlockRead;
import io.distfs.shared.route.Call;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.transport.Payload;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Serves {@code BLOCK_READ} on the threads of each disk. Small reads that arrive together, or while
 * those threads are busy, share one task, one submission to the device and one flush of their
 * connection. No read waits for others to arrive. Thread-safe; does not block.
 */
final class ReadBatcher {
  /** A larger transfer would delay the others by more than it saves. */
  private static final int SHARING_BYTES_MAX = 64 << 10;

  private final DiskArray store;
  private final ReadQueues queues;
  private final ReentrantLock lock = Scheduler.current().newLock();

  /** For each disk, the batch that has not started and is not full. */
  @GuardedBy("lock")
  private final Map<Executor, List<Read>> filling = new HashMap<>();

  private record Read(BlockRead range, Call<BlockRead.Reply> call, ReadQueues.Ticket ticket) {}

  ReadBatcher(DiskArray store, ReadQueues queues) {
    this.store = store;
    this.queues = queues;
  }

  /** Takes a read whose response has its memory. Throws as {@link DiskArray#readers} does. */
  void add(BlockRead range, Call<BlockRead.Reply> call) {
    Executor disk = store.readers(range.block());
    // A batch would load the tables of its blocks one after the other.
    boolean shares = range.length() <= SHARING_BYTES_MAX && store.wasReadRecently(range.block());
    Read read = new Read(range, call, queues.ticket(call.responder()));
    read.ticket.enter(disk);
    if (shares) {
      join(disk, read);
    } else {
      dispatch(disk, List.of(read));
    }
  }

  private void join(Executor disk, Read read) {
    List<Read> batch;
    int count;
    lock.lock();
    try {
      batch = filling.computeIfAbsent(disk, _ -> new ArrayList<>());
      batch.add(read);
      count = batch.size();
      if (count == ReadBatch.READS_MAX) {
        filling.remove(disk);
      }
    } finally {
      lock.unlock();
    }
    if (count == 1) {
      read.call.responder().afterArrivals(() -> dispatch(disk, batch));
    }
  }

  private void dispatch(Executor disk, List<Read> batch) {
    try {
      disk.execute(() -> run(disk, batch));
    } catch (RejectedExecutionException e) {
      stopFilling(disk, batch);
      for (Read read : batch) {
        read.ticket.withdraw(disk);
        read.call.fail(e);
      }
    }
  }

  private void stopFilling(Executor disk, List<Read> batch) {
    lock.lock();
    try {
      filling.remove(disk, batch);
    } finally {
      lock.unlock();
    }
  }

  private void run(Executor disk, List<Read> batch) {
    stopFilling(disk, batch);
    try {
      List<Read> ready = batch.stream().filter(this::admit).toList();
      if (!ready.isEmpty()) {
        respond(ready, store.readTogether(ready.stream().map(Read::range).toList(), () -> true));
      }
    } finally {
      batch.forEach(read -> read.ticket.leave(disk));
    }
  }

  /**
   * False if the read has failed, or waits for memory again: behind a slow disk, its reservation
   * may have gone to other requests.
   */
  private boolean admit(Read read) {
    try {
      read.ticket.requireAwaited();
    } catch (FsException e) {
      read.call.fail(e);
      return false;
    }
    return read.call.hasMemory(read.range.length(), () -> add(read.range, read.call));
  }

  /** The responses for one connection reach its event loop as one task, and so wake it once. */
  private static void respond(List<Read> reads, List<CompletableFuture<BlockData>> outcomes) {
    Map<Object, List<Integer>> byConnection = new LinkedHashMap<>();
    for (int i = 0; i < reads.size(); i++) {
      Object connection = reads.get(i).call.responder().connection();
      byConnection.computeIfAbsent(connection, _ -> new ArrayList<>()).add(i);
    }
    for (List<Integer> indexes : byConnection.values()) {
      Runnable send = () -> indexes.forEach(i -> respond(reads.get(i).call, outcomes.get(i)));
      if (indexes.size() == 1
          || indexes.stream().anyMatch(i -> reads.get(i).call.responder().transforms())) {
        send.run();
      } else {
        reads.get(indexes.getFirst()).call.responder().afterWhile(0, send);
      }
    }
  }

  private static void respond(Call<BlockRead.Reply> call, Future<BlockData> outcome) {
    if (outcome.state() == Future.State.FAILED) {
      call.fail(outcome.exceptionNow());
      return;
    }
    BlockData data = outcome.resultNow();
    call.reply(
        new BlockRead.Reply(data.offset(), data.checksums()),
        Payload.of(data::close, data.buffer()));
  }
}
