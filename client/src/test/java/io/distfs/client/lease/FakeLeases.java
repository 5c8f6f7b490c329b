package io.distfs.client.lease;

import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.AwaitRecall;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Generation;
import io.distfs.shared.message.KeepAlive;
import io.distfs.shared.message.Lease;
import io.distfs.shared.message.LeasedKeepAlive;
import io.distfs.shared.message.LeasedOutcome;
import io.distfs.shared.message.LeasedQuery;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Query;
import io.distfs.shared.message.QueryFootprint;
import io.distfs.shared.message.Recalled;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The lease table of a fake cluster. Unlike a real leader's, it grants every lease that conflicts
 * with none, recalls by dropping, and lets nothing expire. Thread-safe.
 */
public final class FakeLeases {
  private static final int BELIEVED_MILLIS = 8000;

  /** Whether responses grant any lease. */
  public volatile boolean gives = true;

  /** Whether outcomes grant write leases. */
  public volatile boolean letsWrite = true;

  /** Whether there is free space for write-behind. */
  public volatile boolean hasRoom = true;

  /** Whether inline data is at its cap, with free space for blocks. */
  public volatile boolean isInlineFull;

  /** None, as from a leader of 0.4.0, unless a test sets some. */
  public volatile Set<LeasedKeepAlive.Hint> hints = Set.of();

  /** What the leader says its clock shows, if anything. */
  public volatile @Nullable Timestamp time;

  /** How often the leases of a session have expired. */
  public volatile int lapses;

  /** What the last query said of its generation. */
  public volatile Generation sureOf = Generation.NONE;

  /** Whether outcomes bring no lease of the root, as where it changes hands each time. */
  public volatile boolean passesOn;

  /** If set, replaces the state for leased queries; their leases are not recorded. */
  public volatile @Nullable Function<Query, Answer> leasedAnswers;

  private final Executor responses;
  private final Map<InodeId, Map<SessionId, Lease.Kind>> holders = new HashMap<>();
  private final Map<Long, Holding> recalled = new HashMap<>();
  private final Map<SessionId, List<AwaitRecall.Recall>> unsent = new HashMap<>();
  private final Map<SessionId, Deque<CompletableFuture<AwaitRecall.Reply>>> polls = new HashMap<>();
  private final List<Waiter> waiters = new ArrayList<>();
  private long lastNumber;

  private record Holding(SessionId session, InodeId inode) {}

  private record Waiter(Set<Long> recalls, CompletableFuture<Void> released) {}

  /**
   * No leases yet.
   *
   * @param responses completes what has waited, so that no client code runs under the monitor
   */
  public FakeLeases(Executor responses) {
    this.responses = responses;
  }

  /** That of all responses now. */
  public Generation generation() {
    return new Generation(1, lapses);
  }

  /** The response to a keep-alive. */
  public LeasedKeepAlive.Reply renew(KeepAlive.Reply alive) {
    return new LeasedKeepAlive.Reply(
        alive,
        generation(),
        BELIEVED_MILLIS,
        hasRoom && !isInlineFull,
        time,
        true,
        isInlineFull,
        hints);
  }

  /** Those of the inodes that another session has leased. */
  public synchronized List<InodeId> leasedByOthers(SessionId session, Collection<InodeId> inodes) {
    return inodes.stream().filter(inode -> !others(session, inode).isEmpty()).toList();
  }

  /** Those of the inodes on which another session has a write lease. */
  public synchronized List<InodeId> writtenByOthers(SessionId session, Collection<InodeId> inodes) {
    return inodes.stream()
        .filter(inode -> others(session, inode).containsValue(Lease.Kind.WRITE))
        .toList();
  }

  private Map<SessionId, Lease.Kind> others(SessionId session, InodeId inode) {
    Map<SessionId, Lease.Kind> others = new HashMap<>(holders.getOrDefault(inode, Map.of()));
    others.remove(session);
    return others;
  }

  /** Grants the leases of a query's response. */
  public synchronized LeasedQuery.Reply grant(LeasedQuery request, Answer answer) {
    Set<InodeId> cached = QueryFootprint.of(request.query()).cached(answer);
    return new LeasedQuery.Reply(generation(), grant(request.session(), cached, false), answer);
  }

  /** Grants the leases of a command's outcome. */
  public synchronized LeasedOutcome grant(Command command, Outcome outcome) {
    Set<InodeId> cached = Told.by(command.mutation(), outcome.result());
    if (command.mutation() instanceof Mutation.Together one
        && one.parts().getFirst().mutation() instanceof Mutation.Claim claim) {
      claim.inodes().forEach(each -> cached.add(each.inode()));
    }
    if (passesOn) {
      cached.remove(InodeId.ROOT);
    }
    List<Lease> granted = grant(command.session(), cached, letsWrite);
    return new LeasedOutcome(generation(), granted, List.of(), outcome);
  }

  private List<Lease> grant(SessionId session, Set<InodeId> inodes, boolean wantsWrite) {
    List<Lease> granted = new ArrayList<>();
    for (InodeId inode : inodes) {
      Map<SessionId, Lease.Kind> others = others(session, inode);
      // The release that is on its way would end a new lease too.
      boolean isRecalled = recalled.containsValue(new Holding(session, inode));
      if (gives && !isRecalled && !others.containsValue(Lease.Kind.WRITE)) {
        Lease.Kind kind = wantsWrite && others.isEmpty() ? Lease.Kind.WRITE : Lease.Kind.READ;
        holders
            .computeIfAbsent(inode, _ -> new HashMap<>())
            .merge(session, kind, (held, now) -> held == Lease.Kind.WRITE ? held : now);
        granted.add(new Lease(inode, kind));
      }
    }
    return granted;
  }

  /** Recalls the other sessions' leases of these inodes; completes when they are released. */
  public synchronized CompletableFuture<Void> recall(SessionId by, Collection<InodeId> inodes) {
    Waiter waiter = new Waiter(new HashSet<>(), new CompletableFuture<>());
    for (InodeId inode : inodes) {
      for (SessionId holder : others(by, inode).keySet()) {
        recalled.put(++lastNumber, new Holding(holder, inode));
        waiter.recalls.add(lastNumber);
        unsent
            .computeIfAbsent(holder, _ -> new ArrayList<>())
            .add(new AwaitRecall.Recall(lastNumber, inode, AwaitRecall.Kind.DROP));
      }
    }
    waiters.add(waiter);
    respond();
    return waiter.released;
  }

  /** Completes with the next recalls of a session. */
  public synchronized CompletableFuture<AwaitRecall.Reply> awaitRecall(SessionId session) {
    CompletableFuture<AwaitRecall.Reply> poll = new CompletableFuture<>();
    polls.computeIfAbsent(session, _ -> new ArrayDeque<>()).add(poll);
    respond();
    return poll;
  }

  /** A holder has responded to recalls. */
  public synchronized void release(Recalled message) {
    for (Recalled.Done done : message.done()) {
      Holding holding = recalled.remove(done.number());
      if (holding != null) {
        holders.getOrDefault(holding.inode, new HashMap<>()).remove(holding.session);
      }
    }
    respond();
  }

  /** Ends the leases of all sessions but these. */
  public synchronized void retain(Predicate<SessionId> isOpen) {
    holders.values().forEach(sessions -> sessions.keySet().removeIf(isOpen.negate()));
    recalled.values().removeIf(holding -> !isOpen.test(holding.session));
    respond();
  }

  private void respond() {
    polls.forEach(
        (session, waiting) -> {
          if (!waiting.isEmpty() && unsent.containsKey(session)) {
            var reply = new AwaitRecall.Reply(unsent.remove(session));
            var _ = waiting.removeFirst().completeAsync(() -> reply, responses);
          }
        });
    for (Waiter waiter : List.copyOf(waiters)) {
      if (waiter.recalls.stream().noneMatch(recalled::containsKey)) {
        waiters.remove(waiter);
        responses.execute(() -> waiter.released.complete(null));
      }
    }
  }
}
