package io.distfs.client.block;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.client.call.ServerCalls;
import io.distfs.client.uplink.UploadDemand;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.BlockBatch;
import io.distfs.shared.message.BlockPiece;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.transport.Payload;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Holds small blocks until they fill a {@link BlockBatch}, a caller waits or no more come. Those
 * with the same servers then leave together. While a caller waits, blocks gather only behind a
 * request to their servers, as in a group commit. Thread-safe; does not block.
 */
final class UploadBatcher {
  /** The pause that ends a burst. A block can wait this long for each that follows it. */
  private static final Duration GAP_MAX = Duration.ofMillis(50);

  private final ServerCalls calls;
  private final UploadDemand demand;
  private final Executor afterGap;
  private final ReentrantLock lock = Scheduler.current().newLock();

  @GuardedBy("lock")
  private final List<Held> held = new ArrayList<>();

  /** The servers of each request in flight. */
  @GuardedBy("lock")
  private final List<Set<ServerId>> inFlight = new ArrayList<>();

  /** A whole block for the first server of its chain. */
  record Upload(ServerId head, HostPort address, BlockPiece piece, Payload data, Duration limit) {
    Set<ServerId> servers() {
      Set<ServerId> servers = new HashSet<>(piece.chain());
      servers.add(head);
      return servers;
    }
  }

  private record Held(Upload upload, CompletableFuture<BlockPiece.Reply> reply) {}

  UploadBatcher(ServerCalls calls, UploadDemand demand) {
    this(calls, demand, Scheduler.current().delayedExecutor(GAP_MAX, Runnable::run));
  }

  UploadBatcher(ServerCalls calls, UploadDemand demand, Executor afterGap) {
    this.calls = calls;
    this.demand = demand;
    this.afterGap = afterGap;
  }

  /**
   * Takes over the data. The block may take its chain in another order, so the failure of the first
   * server is named in the reply too.
   */
  CompletableFuture<BlockPiece.Reply> add(Upload upload) {
    Held own = new Held(upload, new CompletableFuture<>());
    List<List<Held>> due;
    lock.lock();
    try {
      held.add(own);
      int bytes = held.stream().mapToInt(one -> one.upload.piece.length()).sum();
      boolean isFull =
          held.size() == BlockBatch.BLOCKS_MAX
              || bytes > BlockBatch.BYTES_MAX - BlockPiece.BYTES_MAX;
      due = takeIf(_ -> isFull || isUrgent(own));
    } finally {
      lock.unlock();
    }
    if (due.isEmpty()) {
      afterGap.execute(() -> send(takeIf(own::equals)));
    } else {
      send(due);
    }
    return own.reply;
  }

  void flush() {
    send(takeIf(_ -> true));
  }

  private boolean isUrgent(Held block) {
    lock.lock();
    try {
      return demand.hasWaiters() && !inFlight.contains(block.upload.servers());
    } finally {
      lock.unlock();
    }
  }

  /** All that are held, grouped by their servers, if the newest meets the condition. */
  private List<List<Held>> takeIf(Predicate<Held> condition) {
    lock.lock();
    try {
      if (held.isEmpty() || !condition.test(held.getLast())) {
        return List.of();
      }
      Map<Set<ServerId>, List<Held>> byServers = new LinkedHashMap<>();
      held.forEach(
          one -> byServers.computeIfAbsent(one.upload.servers(), _ -> new ArrayList<>()).add(one));
      held.clear();
      inFlight.addAll(byServers.keySet());
      return List.copyOf(byServers.values());
    } finally {
      lock.unlock();
    }
  }

  private void ended(Set<ServerId> servers) {
    lock.lock();
    try {
      inFlight.remove(servers);
    } finally {
      lock.unlock();
    }
    send(takeIf(_ -> demand.hasWaiters()));
  }

  private void send(List<List<Held>> due) {
    for (List<Held> group : due) {
      ServerId head = group.getFirst().upload.head;
      // Composed, so that a call that throws still ends the wait of every block.
      var _ =
          CompletableFuture.completedFuture(group.stream().map(Held::upload).toList())
              .thenCompose(this::call)
              .whenComplete(
                  (replies, thrown) -> {
                    ended(group.getFirst().upload.servers());
                    for (int i = 0; i < group.size(); i++) {
                      if (thrown == null) {
                        group.get(i).reply.complete(replies.get(i));
                      } else {
                        fail(group.get(i), head, thrown);
                      }
                    }
                  });
    }
  }

  private static void fail(Held block, ServerId head, Throwable thrown) {
    if (thrown.getCause() instanceof FsException known) {
      block.reply.complete(
          new BlockPiece.Reply(List.of(), List.of(new BlockPiece.Failure(head, known.errno()))));
    } else {
      block.reply.completeExceptionally(thrown);
    }
  }

  private CompletableFuture<List<BlockPiece.Reply>> call(List<Upload> group) {
    Upload first = group.getFirst();
    if (group.size() == 1) {
      return calls
          .sendLastPiece(first.address, first.piece, first.data, first.limit)
          .thenApply(List::of);
    }
    return calls.sendBatch(
        first.address,
        new BlockBatch(group.stream().map(one -> one.piece.along(first.piece.chain())).toList()),
        Payload.of(
            () -> group.forEach(one -> one.data.close()),
            group.stream().flatMap(one -> Stream.of(one.data.views())).toArray(ByteBuffer[]::new)),
        Collections.max(group.stream().map(Upload::limit).toList()));
  }
}
