package io.distfs.client.block;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.client.call.ServerCalls;
import io.distfs.client.call.Waiting;
import io.distfs.client.meta.MetaSession;
import io.distfs.client.meta.Retry;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.BlockAbandon;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.runtime.ThreadKind;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells servers of blocks that no command will reference, and tells those again that were away. A
 * server cannot sweep such a block while its ID lies in an open grant, which an idle mount never
 * closes: it would hold up that server's drain. Thread-safe.
 */
final class AbandonedBlocks {
  private static final Logger LOG = LoggerFactory.getLogger(AbandonedBlocks.class);
  private static final Duration CALL_LIMIT = Duration.ofSeconds(5);
  private static final Duration RETRY_PAUSE = Duration.ofSeconds(2);

  /** For each server. A mount that abandons more is using up its grants, and so closes them. */
  private static final int QUEUED_MAX = 4096;

  private record Abandoned(MetaSession session, BlockId block) {}

  private final ReentrantLock lock = Scheduler.current().newLock();
  private final ServerCalls calls;
  private final ClusterMaps maps;

  /** A server has an entry for as long as a thread works on it. */
  @GuardedBy("lock")
  private final Map<ServerId, Queue<Abandoned>> undelivered = new HashMap<>();

  AbandonedBlocks(ServerCalls calls, ClusterMaps maps) {
    this.calls = calls;
    this.maps = maps;
  }

  /** Does not wait. */
  void tell(ServerId server, MetaSession session, BlockId block) {
    Abandoned abandoned = new Abandoned(session, block);
    var _ =
        send(server, abandoned)
            .thenAccept(
                isSettled -> {
                  if (!isSettled) {
                    retryLater(server, abandoned);
                  }
                });
  }

  /** Completes with whether there is no point in telling the server again. */
  private CompletableFuture<Boolean> send(ServerId server, Abandoned one) {
    ServerInfo info = maps.get().server(server);
    if (info == null) {
      return CompletableFuture.completedFuture(true); // replaced since the block was sent there
    }
    return calls
        .abandonBlock(info.address(), new BlockAbandon(one.session().id(), one.block()), CALL_LIMIT)
        .handle((_, thrown) -> thrown == null || !isAway(server, one, thrown));
  }

  private static boolean isAway(ServerId server, Abandoned one, Throwable thrown) {
    LOG.debug("server {} has not deleted block {}: {}", server, one.block(), thrown.getMessage());
    return Waiting.failure(thrown) instanceof FsException known
        && Retry.isWorthwhile(known.errno());
  }

  private void retryLater(ServerId server, Abandoned abandoned) {
    lock.lock();
    try {
      Queue<Abandoned> queue = undelivered.get(server);
      if (queue == null) {
        queue = new ArrayDeque<>();
        undelivered.put(server, queue);
        Thread _ =
            Scheduler.current().start(ThreadKind.VIRTUAL, "distfs-abandon", () -> deliver(server));
      }
      if (queue.size() < QUEUED_MAX) {
        queue.add(abandoned);
      }
    } finally {
      lock.unlock();
    }
  }

  /** The end of a session closes its grants, after which the server's sweep finds the block. */
  private void deliver(ServerId server) {
    for (Abandoned next = take(server); next != null; next = take(server)) {
      while (next.session().alive() && !isDelivered(server, next)) {
        Waiting.pause(RETRY_PAUSE);
      }
    }
  }

  private boolean isDelivered(ServerId server, Abandoned abandoned) {
    try {
      return send(server, abandoned).join();
    } catch (FsException e) {
      return !isAway(server, abandoned, e);
    }
  }

  private @Nullable Abandoned take(ServerId server) {
    lock.lock();
    try {
      Queue<Abandoned> queue = undelivered.get(server);
      Abandoned next = queue == null ? null : queue.poll();
      if (next == null) {
        undelivered.remove(server);
      }
      return next;
    } finally {
      lock.unlock();
    }
  }
}
