package io.distfs.client.lease;

import io.distfs.client.call.LeaseCalls;
import io.distfs.client.fake.FakeCluster;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.AwaitLease;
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
import java.time.Duration;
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
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A fake cluster whose leader gives leases: a change waits until no other session has one of what
 * it touches. Thread-safe; naive: questions and changes of one inode at the same time are not told
 * apart as a real leader does.
 */
public final class LeasingCluster extends FakeCluster implements LeaseCalls {
  private static final int BELIEVED_MILLIS = 8000;

  /** Whether answers bring any. */
  public volatile boolean gives = true;

  /**
   * Whether outcomes bring write leases. Nobody is asked to share: who looks sees what is
   * committed.
   */
  public volatile boolean letsWrite;

  /** Whether there is room for changes that go ahead. */
  public volatile boolean hasRoom = true;

  /** Whether inline data is at its cap, with free space for blocks. */
  public volatile boolean isInlineFull;

  /** What the leader says its clock shows, if anything. */
  public volatile @Nullable Timestamp time;

  /** How often the leases of a session have lapsed. */
  public volatile int lapses;

  /** What the last question said of its generation. */
  public volatile Generation sureOf = Generation.NONE;

  /** Whether outcomes bring no lease of the root, as where it changes hands each time. */
  public volatile boolean passesOn;

  /** If set, replaces the state for leased queries; their leases are not recorded. */
  public volatile @Nullable Function<Query, Answer> leasedAnswers;

  /** How many were given back. */
  public final AtomicInteger givenBack = new AtomicInteger();

  private final Map<InodeId, Set<SessionId>> holders = new HashMap<>();
  private final Map<Long, Holding> recalled = new HashMap<>();
  private final Map<SessionId, Deque<AwaitRecall.Recall>> recalls = new HashMap<>();
  private final Map<SessionId, Deque<CompletableFuture<AwaitRecall.Reply>>> waits = new HashMap<>();
  private final List<Wish> wishes = new ArrayList<>();

  private long lastNumber;

  private record Holding(SessionId session, InodeId inode) {}

  private record Wish(SessionId by, Set<InodeId> inodes, CompletableFuture<Void> free) {}

  /** With that many servers. */
  public LeasingCluster(int servers) {
    super(servers);
  }

  private Generation generation() {
    return new Generation(1, lapses);
  }

  @Override
  public CompletableFuture<LeasedKeepAlive.Reply> keepAlive(
      HostPort to, LeasedKeepAlive message, Duration deadline) {
    return keepAlive(to, new KeepAlive(message.session()), deadline)
        .thenApply(
            alive ->
                new LeasedKeepAlive.Reply(
                    alive,
                    generation(),
                    BELIEVED_MILLIS,
                    hasRoom && !isInlineFull,
                    time,
                    true,
                    isInlineFull));
  }

  @Override
  public CompletableFuture<LeasedQuery.Reply> query(
      HostPort to, LeasedQuery message, Duration deadline) {
    sureOf = message.sureOf();
    Function<Query, Answer> computed = leasedAnswers;
    if (computed != null) {
      Answer answer = computed.apply(message.query());
      List<Lease> leases =
          QueryFootprint.of(message.query()).cached(answer).stream()
              .map(inode -> new Lease(inode, Lease.Kind.READ))
              .toList();
      return CompletableFuture.completedFuture(new LeasedQuery.Reply(generation(), leases, answer));
    }
    return query(to, message.query(), deadline)
        .thenApply(answer -> answered(message.session(), message.query(), answer));
  }

  private synchronized LeasedQuery.Reply answered(SessionId by, Query query, Answer answer) {
    return new LeasedQuery.Reply(
        generation(), give(by, QueryFootprint.of(query).cached(answer)), answer);
  }

  private List<Lease> give(SessionId by, Collection<InodeId> told) {
    if (!gives) {
      return List.of();
    }
    told.forEach(inode -> holders.computeIfAbsent(inode, _ -> new HashSet<>()).add(by));
    return told.stream().map(inode -> new Lease(inode, Lease.Kind.READ)).toList();
  }

  @Override
  public CompletableFuture<LeasedOutcome> mutateLeased(
      HostPort to, Command command, Duration deadline) {
    Set<InodeId> touched = touched(command.mutation());
    List<AwaitLease.Wanted> inTheWay =
        held(command.session(), touched).stream()
            .map(inode -> new AwaitLease.Wanted(inode, false))
            .toList();
    Command carriedOut =
        inTheWay.isEmpty()
            ? command
            : new Command(
                command.session(),
                command.sequence(),
                command.lowestOpen(),
                new Mutation.NotYet()); // it uses the number up
    return mutate(to, carriedOut, deadline).thenApply(outcome -> ended(command, outcome, inTheWay));
  }

  private synchronized LeasedOutcome ended(
      Command command, Outcome outcome, List<AwaitLease.Wanted> inTheWay) {
    if (!inTheWay.isEmpty()) {
      return new LeasedOutcome(generation(), List.of(), inTheWay, Outcome.refused(Errno.EAGAIN));
    }
    Set<InodeId> told = Told.by(command.mutation(), outcome.result());
    if (command.mutation() instanceof Mutation.Together one
        && one.parts().getFirst().mutation() instanceof Mutation.Claim claim) {
      claim.inodes().forEach(each -> told.add(each.inode()));
    }
    if (passesOn) {
      told.remove(InodeId.ROOT);
    }
    Lease.Kind kind = letsWrite ? Lease.Kind.WRITE : Lease.Kind.READ;
    List<Lease> given =
        give(command.session(), told).stream()
            .map(lease -> new Lease(lease.inode(), kind))
            .toList();
    return new LeasedOutcome(generation(), given, List.of(), outcome);
  }

  @Override
  public void forgetSessions() {
    super.forgetSessions();
    synchronized (this) {
      holders.clear();
    }
  }

  /** Of the mutations that tests make. */
  private static Set<InodeId> touched(Mutation mutation) {
    return switch (mutation) {
      case Mutation.MakeNode make -> Set.of(make.parent());
      case Mutation.Unlink unlink -> Set.of(unlink.parent());
      case Mutation.SetAttributes set -> Set.of(set.inode());
      case Mutation.SetXattr set -> Set.of(set.inode());
      case Mutation.WriteData write -> Set.of(write.inode());
      case Mutation.AppendData append -> Set.of(append.inode());
      case Mutation.RemoveDirectory remove -> Set.of(remove.parent());
      case Mutation.Rename rename -> Set.copyOf(List.of(rename.parent(), rename.newParent()));
      // A flush is never sent away: its callers were told that it is done.
      case Mutation.Together together when !together.flush() ->
          touched(together.parts().getFirst().mutation());
      default -> Set.of();
    };
  }

  private synchronized Set<InodeId> held(SessionId but, Collection<InodeId> inodes) {
    Set<InodeId> held = new HashSet<>();
    for (InodeId inode : inodes) {
      if (holders.getOrDefault(inode, Set.of()).stream().anyMatch(one -> !one.equals(but))) {
        held.add(inode);
      }
    }
    return held;
  }

  @Override
  public CompletableFuture<Void> awaitLease(HostPort to, AwaitLease message, Duration deadline) {
    CompletableFuture<Void> free = new CompletableFuture<>();
    Set<InodeId> wanted = new HashSet<>();
    message.wanted().forEach(one -> wanted.add(one.inode()));
    synchronized (this) {
      wishes.add(new Wish(message.session(), wanted, free));
      wanted.forEach(inode -> recall(inode, message.session()));
    }
    settle();
    return free;
  }

  /** Has every session but one give back its lease of an inode. */
  public synchronized void recall(InodeId inode, SessionId but) {
    for (SessionId holder : holders.getOrDefault(inode, Set.of())) {
      if (!holder.equals(but)) {
        recalled.put(++lastNumber, new Holding(holder, inode));
        recalls
            .computeIfAbsent(holder, _ -> new ArrayDeque<>())
            .add(new AwaitRecall.Recall(lastNumber, inode, AwaitRecall.Kind.DROP));
      }
    }
  }

  @Override
  public CompletableFuture<AwaitRecall.Reply> awaitRecall(
      HostPort to, AwaitRecall message, Duration deadline) {
    CompletableFuture<AwaitRecall.Reply> answer = new CompletableFuture<>();
    synchronized (this) {
      waits.computeIfAbsent(message.session(), _ -> new ArrayDeque<>()).add(answer);
    }
    settle();
    return answer;
  }

  @Override
  public CompletableFuture<Void> giveBack(HostPort to, Recalled message, Duration deadline) {
    synchronized (this) {
      for (Recalled.Done done : message.done()) {
        Holding holding = recalled.remove(done.number());
        if (holding != null) {
          holders.getOrDefault(holding.inode, Set.of()).remove(holding.session);
          givenBack.incrementAndGet();
        }
      }
    }
    settle();
    return CompletableFuture.completedFuture(null);
  }

  /** Answers whoever waits for what is so by now; outside of the monitor. */
  private void settle() {
    List<Runnable> answers = new ArrayList<>();
    synchronized (this) {
      recalls.forEach(
          (session, due) -> {
            Deque<CompletableFuture<AwaitRecall.Reply>> waiting = waits.get(session);
            if (!due.isEmpty() && waiting != null && !waiting.isEmpty()) {
              AwaitRecall.Reply reply = new AwaitRecall.Reply(List.copyOf(due));
              CompletableFuture<AwaitRecall.Reply> first = waiting.removeFirst();
              due.clear();
              answers.add(() -> first.complete(reply));
            }
          });
      wishes.removeIf(
          wish -> {
            boolean isFree = held(wish.by, wish.inodes).isEmpty();
            if (isFree) {
              answers.add(() -> wish.free.complete(null));
            }
            return isFree;
          });
    }
    answers.forEach(Runnable::run);
  }
}
