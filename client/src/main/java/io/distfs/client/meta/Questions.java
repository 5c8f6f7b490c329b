package io.distfs.client.meta;

import io.distfs.client.call.Cancellation;
import io.distfs.client.call.ConcurrencyLimit;
import io.distfs.client.call.MetaCalls;
import io.distfs.client.call.Waiting;
import io.distfs.client.clock.ClientClock;
import io.distfs.client.clock.Deadline;
import io.distfs.client.trace.CallTrace;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.inspect.WaitReason;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Query;
import io.distfs.shared.transport.NotLeaderException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Brings questions to whoever leads, and their answers back. Thread-safe. */
final class Questions {

  private static final Duration ATTEMPT_LIMIT = Duration.ofSeconds(3);

  /** Longer than a leader keeps a query queued, so that it serves none that was given up. */
  private static final Duration REPEAT_LIMIT = Duration.ofSeconds(6);

  private static final Duration CALLER_CHECK_PERIOD = Duration.ofMillis(500);

  /** Past the deadline, so that the call's own failure is the one that is reported. */
  private static final Duration GRACE = Duration.ofMillis(500);

  private static final int BACKOFF_MILLIS_FIRST = 10;
  private static final int BACKOFF_MILLIS_MAX = 200;

  /**
   * A connection carries 2,048 calls, and commands and keep-alives must find room among them.
   * Queries that the leader holds back move to the smaller limit, so that new ones pass them.
   */
  private static final int FIRST_ATTEMPTS_MAX = 1536;

  private static final int REPEATS_MAX = 256;

  private final ConcurrencyLimit firstAttempts = new ConcurrencyLimit(FIRST_ATTEMPTS_MAX);
  private final ConcurrencyLimit repeats = new ConcurrencyLimit(REPEATS_MAX);
  private final MetaCalls calls;
  private final LeaderFinder leaders;
  private final ClientClock clock;
  private final Duration deadline;

  Questions(MetaCalls calls, LeaderFinder leaders, ClientClock clock, Duration deadline) {
    this.calls = calls;
    this.leaders = leaders;
    this.clock = clock;
    this.deadline = deadline;
  }

  /** Tries until the deadline. Errnos of the server are thrown. */
  Answer ask(Query query) {
    Deadline end = Deadline.in(clock, deadline);
    int backoffMillis = BACKOFF_MILLIS_FIRST;
    HostPort slow = null;
    for (ConcurrencyLimit attempts = firstAttempts; ; attempts = repeats) {
      FsException failure;
      CallTrace.expect(WaitReason.QUERY);
      try (var _ = attempts.acquire(1)) {
        HostPort leader = leaders.await(end);
        CallTrace.expect(WaitReason.QUERY);
        try {
          Duration limit =
              end.leftAtMost(
                  leaders.timeout(leader, leader.equals(slow) ? REPEAT_LIMIT : ATTEMPT_LIMIT));
          Answer answer = await(query, calls.query(leader, query, limit), end);
          if (answer instanceof Answer.Refused refused) {
            throw new FsException(refused.errno(), describe(query));
          }
          return answer;
        } catch (NotLeaderException e) {
          leaders.redirected(leader, e.leader());
          failure = new FsException(Errno.EHOSTDOWN, "no leader", e);
        } catch (FsException e) {
          if (!Retry.isWorthwhile(e.errno())) {
            throw e;
          }
          requireCaller(query);
          leaders.failed(leader, e);
          slow = e.errno() == Errno.ETIMEDOUT ? leader : slow;
          failure = e;
        }
      }
      if (end.passed()) {
        throw new FsException(
            Errno.ETIMEDOUT,
            describe(query) + ": no response within " + deadline.toMillis() + " ms",
            failure);
      }
      Waiting.pause(end.leftAtMost(Duration.ofMillis(backoffMillis)));
      backoffMillis = Math.min(BACKOFF_MILLIS_MAX, 2 * backoffMillis);
    }
  }

  /**
   * A call outlasts its limit while the server reports progress or the response keeps arriving. So
   * the server has to be told when the wait ends before the call.
   */
  private Answer await(Query query, CompletableFuture<Answer> call, Deadline end) {
    try {
      Duration left = end.left().plus(GRACE);
      while (left.compareTo(CALLER_CHECK_PERIOD) > 0
          && !Waiting.endsWithin(call, CALLER_CHECK_PERIOD)) {
        requireCaller(query);
        left = left.minus(CALLER_CHECK_PERIOD);
      }
      return Waiting.on(call, left, "query");
    } finally {
      if (!call.isDone()) {
        call.cancel(false);
      }
    }
  }

  /** Other queries may serve a flush, which has to outlive its killed caller. */
  private static void requireCaller(Query query) {
    if (query instanceof Query.Lookup
        || query instanceof Query.ReadDirectory
        || query instanceof Query.ReadDirectories) {
      Cancellation.check();
    }
  }

  /** One attempt at the known leader. Failures are thrown, a refusal is returned. */
  Answer askOnce(Query query) {
    HostPort leader = leaders.known();
    if (leader == null) {
      throw new FsException(Errno.EHOSTDOWN, "no leader");
    }
    try {
      return Waiting.on(calls.query(leader, query, ATTEMPT_LIMIT), deadline, "query");
    } catch (NotLeaderException e) {
      throw new FsException(Errno.EHOSTDOWN, leader + " is not the leader", e);
    }
  }

  private static String describe(Query query) {
    return switch (query) {
      case Query.Lookup lookup -> "lookup of " + lookup.names() + " in inode " + lookup.base();
      default -> query.toString();
    };
  }
}
