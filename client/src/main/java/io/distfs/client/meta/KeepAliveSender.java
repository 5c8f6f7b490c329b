package io.distfs.client.meta;

import io.distfs.client.call.LeaseCalls;
import io.distfs.client.call.ServerCalls;
import io.distfs.client.call.Waiting;
import io.distfs.client.clock.ClientClock;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.message.Generation;
import io.distfs.shared.message.KeepAlive;
import io.distfs.shared.message.LeasedKeepAlive;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Internal: sends a session's keep-alives, with and without leases. The first kind makes the second
 * needless. A keep-alive is not repeated while it is in flight. When it is late, the client
 * searches for the leader, but still accepts the response. So a slow leader gets fewer requests,
 * not more. Thread-safe; never blocks.
 */
public final class KeepAliveSender {
  private static final Duration LATE = Duration.ofSeconds(3);

  /** By then the next keep-alive with leases has been sent, unless they have stopped. */
  private static final long LEASED_GAP_NANOS = 1_500_000_000L;

  private final ServerCalls calls;
  private final LeaderFinder leaders;
  private final ClientClock clock;
  private final ToLongFunction<MetaSession> positions;
  private final Listener listener;
  private final AtomicReference<@Nullable Flight> plain = new AtomicReference<>();
  private final AtomicReference<@Nullable Flight> leased = new AtomicReference<>();
  private volatile long leasedUntilNanos;

  private record Flight(MetaSession session, HostPort leader, long lateNanos) {}

  /** Hears of each reply; must not block. */
  interface Listener {
    void renewed(MetaSession session, KeepAlive.Reply reply, long sentNanos, boolean hasLeases);
  }

  KeepAliveSender(
      MetaSession.SessionParts parts, ToLongFunction<MetaSession> positions, Listener listener) {
    this.calls = parts.calls();
    this.leaders = parts.leaders();
    this.clock = parts.clock();
    this.positions = positions;
    this.listener = listener;
    this.leasedUntilNanos = clock.nanos();
  }

  /** Whether a keep-alive with leases is in flight to that leader, and not yet late. */
  public boolean isAwaited(MetaSession session, HostPort leader) {
    return matches(leased.get(), session, leader);
  }

  private static boolean matches(@Nullable Flight flight, MetaSession session, HostPort leader) {
    return flight != null && flight.session == session && flight.leader.equals(leader);
  }

  /** A new session is not covered by the keep-alives of the last one. */
  void restart() {
    leasedUntilNanos = clock.nanos();
  }

  /** Whether only a keep-alive without leases would renew the session now. */
  boolean needsPlain(MetaSession session, HostPort leader) {
    return clock.nanos() - leasedUntilNanos >= 0
        && !isAwaited(session, leader)
        && !matches(plain.get(), session, leader);
  }

  /** Sends a keep-alive with leases; see {@link LeasedKeepAlive}. */
  public CompletableFuture<LeasedKeepAlive.Reply> send(
      LeaseCalls through, MetaSession session, HostPort leader, Generation generation, long clean) {
    var message =
        new LeasedKeepAlive(
            session.id(), generation, clean, true, positions.applyAsLong(session), true, true);
    return track(
        leased,
        session,
        leader,
        limit ->
            through
                .keepAlive(leader, message, limit)
                .whenComplete((reply, _) -> leasedUntilNanos = clock.nanos() + coveredNanos(reply)),
        LeasedKeepAlive.Reply::alive);
  }

  /** After a refusal the session depends on keep-alives without leases. */
  private static long coveredNanos(LeasedKeepAlive.@Nullable Reply reply) {
    return reply == null
        ? 0
        : Math.min(
            LEASED_GAP_NANOS, TimeUnit.MILLISECONDS.toNanos(reply.alive().sessionMillis()) / 3);
  }

  CompletableFuture<KeepAlive.Reply> send(MetaSession session, HostPort leader) {
    var message = new KeepAlive(session.id(), positions.applyAsLong(session));
    return track(
        plain, session, leader, limit -> calls.keepAlive(leader, message, limit), reply -> reply);
  }

  private <R> CompletableFuture<R> track(
      AtomicReference<@Nullable Flight> slot,
      MetaSession session,
      HostPort leader,
      Function<Duration, CompletableFuture<R>> request,
      Function<R, KeepAlive.Reply> renewal) {
    long sent = clock.nanos();
    long began = ResponseTime.now();
    Flight flight = new Flight(session, leader, began + leaders.timeout(leader, LATE).toNanos());
    slot.set(flight);
    return request
        .apply(leaders.timeout(leader, LeaderFinder.RESPONSE_LIMIT))
        .whenComplete(
            (reply, thrown) -> {
              if (thrown == null) {
                leaders.renewedBy(leader, began, renewal.apply(reply));
                listener.renewed(session, renewal.apply(reply), sent, slot.equals(leased));
              } else if (Waiting.failure(thrown) instanceof FsException gone
                  && gone.errno() == Errno.ESTALE) {
                session.abandon();
              }
              slot.compareAndSet(flight, null);
            });
  }

  /** Nothing more is sent to a late leader until it has responded to a keep-alive or a probe. */
  void tick() {
    dropIfLate(plain);
    dropIfLate(leased);
  }

  private void dropIfLate(AtomicReference<@Nullable Flight> slot) {
    Flight flight = slot.get();
    if (flight != null
        && ResponseTime.now() - flight.lateNanos >= 0
        && slot.compareAndSet(flight, null)) {
      leaders.lost(flight.leader);
    }
  }
}
