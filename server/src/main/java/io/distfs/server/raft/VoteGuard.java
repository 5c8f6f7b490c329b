package io.distfs.server.raft;

import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

/**
 * Withholds the vote of a restarted server, also from itself, while a peer has a newer log than the
 * candidate. Raft compares only with the voter's own log. But that may have lost acknowledged
 * entries without a trace: it was restored from a copy, or its damaged end passed for a torn write.
 *
 * <p>Without a leader every voter asks for pre-votes, and so tells where its log ends. The waits
 * are bounded, or a dead server would block each election after a restart. Thread-safe.
 */
final class VoteGuard {
  /** In election timeouts. A voter campaigns at least once in two. */
  private static final int LISTENING = 3;

  /** For a peer that can send but not receive, and so never wins. */
  private static final int YIELDING = 30;

  private final long timeoutNanos;
  private final IntSupplier voters;
  private final LongSupplier appliedIndex;
  private final LongSupplier nanoClock;
  private final Map<String, Campaign> peers = new HashMap<>();
  private OptionalLong sinceNanos = OptionalLong.empty();
  private boolean hasLog = true;

  /** The highest commit index that a leader has sent, this server included. */
  private long committed;

  /** The first of them. Whatever this server has forgotten is back once it has applied that. */
  private long firstCommitted;

  private record Campaign(LogId logEnd, long firstHeardNanos, long heardNanos) {}

  VoteGuard(
      Duration electionTimeout,
      IntSupplier voters,
      LongSupplier appliedIndex,
      LongSupplier nanoClock) {
    this.appliedIndex = appliedIndex;
    this.timeoutNanos = electionTimeout.toNanos();
    this.voters = voters;
    this.nanoClock = nanoClock;
  }

  /** A server that starts with an empty log is new, and has nothing to forget. */
  synchronized void startedWith(long logEnd) {
    hasLog = logEnd > 0;
  }

  synchronized void leaderCommitted(long index) {
    committed = Math.max(committed, index);
    firstCommitted = firstCommitted == 0 ? index : firstCommitted;
  }

  /** Notes a peer's request, and returns whether it may be granted. */
  synchronized boolean admits(RequestVoteRequest request) {
    if (peers.isEmpty()) { // this server can send before it listens
      sinceNanos = OptionalLong.empty();
    }
    long now = nanoClock.getAsLong();
    peers.compute(
        request.getServerId(),
        (_, last) ->
            new Campaign(
                logEnd(request),
                last != null && isRecent(last, now) ? last.firstHeardNanos : now,
                now));
    return mayWin(request);
  }

  /** Whether the sender of a request may have this server's vote. */
  synchronized boolean mayWin(RequestVoteRequest request) {
    if (request.getLastLogIndex() < committed) {
      return false;
    }
    if (!hasLog || (firstCommitted > 0 && appliedIndex.getAsLong() >= firstCommitted)) {
      return true;
    }
    long now = nanoClock.getAsLong();
    sinceNanos = OptionalLong.of(sinceNanos.orElse(now));
    long waited = now - sinceNanos.getAsLong();
    if (peers.size() < voters.getAsInt() - 1 && waited < LISTENING * timeoutNanos) {
      return false;
    }
    return peers.values().stream()
        .filter(peer -> isRecent(peer, now) && now - peer.firstHeardNanos < YIELDING * timeoutNanos)
        .allMatch(peer -> peer.logEnd.compareTo(logEnd(request)) <= 0);
  }

  private boolean isRecent(Campaign peer, long nowNanos) {
    return nowNanos - peer.heardNanos < 2 * LISTENING * timeoutNanos;
  }

  private static LogId logEnd(RequestVoteRequest request) {
    return new LogId(request.getLastLogIndex(), request.getLastLogTerm());
  }
}
