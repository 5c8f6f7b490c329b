package io.distfs.server.lease;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.transport.NotLeaderException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Has mounts commit what they have acknowledged, without pausing them. Requests that arrive during
 * a round share the next one. A stale session is reported, but neither awaited nor ended.
 * Thread-safe; never blocks.
 */
final class FlushBarrier {
  private static final long ROUND_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);
  private static final int WAITING_MAX = 16_384;

  private final Leases leases;

  private final LinkedBlockingQueue<Request> waiting = new LinkedBlockingQueue<>(WAITING_MAX);

  /** Confined to {@link #advance}, as {@link #round} is. */
  private final List<Request> served = new ArrayList<>();

  private @Nullable FlushRound round;

  private record Request(Predicate<SessionId> scope, CompletableFuture<Set<SessionId>> done) {}

  FlushBarrier(Leases leases) {
    this.leases = leases;
  }

  /**
   * Completes with the sessions in scope that have not flushed; or NotLeaderException, or EAGAIN.
   */
  CompletableFuture<Set<SessionId>> request(Predicate<SessionId> scope) {
    CompletableFuture<Set<SessionId>> done = new CompletableFuture<>();
    return waiting.offer(new Request(scope, done))
        ? done
        : CompletableFuture.failedFuture(
            new FsException(Errno.EAGAIN, WAITING_MAX + " flushes are waiting; try again"));
  }

  /** A mount has responded, or time has passed. One thread at a time. */
  void advance(long nowNanos) {
    while (!served.isEmpty() || waiting.drainTo(served) > 0) {
      Set<SessionId> pending = leases.with(term -> advanceRound(term, nowNanos));
      if (pending == null) {
        round = null;
        served.forEach(one -> one.done.completeExceptionally(new NotLeaderException(null)));
      } else if (round == null) {
        served.forEach(
            one ->
                one.done.complete(pending.stream().filter(one.scope).collect(Collectors.toSet())));
      } else {
        return;
      }
      served.clear();
    }
  }

  private boolean isInScope(SessionId session) {
    return served.stream().anyMatch(one -> one.scope.test(session));
  }

  /** Clears {@link #round} when it is over. */
  private Set<SessionId> advanceRound(TermLeases term, long nowNanos) {
    FlushRound current = round;
    if (current == null || current.term != term) {
      current = new FlushRound(term, this::isInScope, nowNanos);
    }
    round = current;
    Set<SessionId> pending = current.advance(nowNanos);
    if (pending.stream().filter(this::isInScope).allMatch(term.sessions::isStale)
        || nowNanos - current.beganNanos >= ROUND_NANOS_MAX) {
      current.end();
      round = null;
    }
    return pending;
  }
}
