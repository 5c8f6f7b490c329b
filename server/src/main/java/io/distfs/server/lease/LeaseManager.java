package io.distfs.server.lease;

import io.distfs.rules.apply.QuotaRecalls;
import io.distfs.rules.query.StateFacts;
import io.distfs.rules.query.StoredUsage;
import io.distfs.rules.row.LateDeliveryTable;
import io.distfs.rules.row.MetaStore;
import io.distfs.rules.row.Written;
import io.distfs.server.metadata.Batcher;
import io.distfs.server.metadata.MetadataContext;
import io.distfs.server.metadata.MetadataState;
import io.distfs.server.metadata.SystemCommands;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.AwaitedMount;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Result;
import io.distfs.shared.transport.Responder;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * All that a leader does about leases: the table, who is held up at the gate, and who waits to be
 * told. When anything changes for those, one round looks at all of them. Thread-safe.
 */
public final class LeaseManager implements SystemCommands.Gate {
  private static final Logger LOG = LoggerFactory.getLogger(LeaseManager.class);

  private final MetadataState state;
  private final Executor executor;
  private final LongSupplier nanoClock;
  private final Predicate<SessionId> isStale;
  private final LeaseTimes times;
  private final Leases leases;
  private final RecallSender line;
  private final DelegationRecalls delegations;
  private final ChangeGate gate;
  private final QueryGate questions;
  private final FlushBarrier barrier;

  /** Reasons for a round that no round has seen yet; one is on its way unless it is 0. */
  private final AtomicInteger reasons = new AtomicInteger();

  private volatile List<AwaitedMount> awaited = List.of();
  private volatile Runnable afterRound = () -> {};

  /** What is let in goes to the batcher; rounds run on an executor, which may reject. */
  public LeaseManager(MetadataContext context, Batcher batcher, Predicate<SessionId> isStale) {
    this.state = context.state();
    this.executor = context.keepAlives();
    this.nanoClock = context.nanoClock();
    this.isStale = isStale;
    this.times = LeaseTimes.of(context.session());
    this.leases = new Leases(state::appliedIndex, isStale);
    this.line = new RecallSender(leases);
    this.delegations = new DelegationRecalls(context, leases, line, isStale, batcher);
    this.gate = new ChangeGate(context, leases, delegations, batcher, this::lookSoon);
    this.questions = new QueryGate(leases, this::lookSoon);
    this.barrier = new FlushBarrier(leases);
    state.onApplied(this::applied);
    state.onApplied((_, _) -> recallForQuotas(state.quotaRecalls()));
  }

  /** Sets a task that follows each round, and so each new wait for a lease. It must not block. */
  public void afterRound(Runnable task) {
    afterRound = task;
  }

  public Leases leases() {
    return leases;
  }

  public RecallSender line() {
    return line;
  }

  public DelegationRecalls delegations() {
    return delegations;
  }

  public ChangeGate gate() {
    return gate;
  }

  public QueryGate questions() {
    return questions;
  }

  public LeaseTimes times() {
    return times;
  }

  @Override
  public void enter(Mutation mutation, Responder responder) {
    gate.enterOwn(mutation, responder);
  }

  @Override
  public boolean hasLateWriter(List<InodeId> inodes) {
    return hasLateWriter(new Told(SessionId.SYSTEM, inodes, 0));
  }

  @Override
  public CompletableFuture<List<AwaitedMount>> flushMounts() {
    return flush(_ -> true).thenApply(sessions -> describe(sessions, late()));
  }

  /** As {@link #flushMounts} for the sessions that pass a filter. */
  public CompletableFuture<Set<SessionId>> flush(Predicate<SessionId> scope) {
    CompletableFuture<Set<SessionId>> unflushed = barrier.request(scope);
    lookSoon();
    return unflushed;
  }

  /**
   * Mounts that others may have to wait for; none unless this server leads. As of the last tick,
   * because every probe for the leader asks, on an event loop.
   */
  public List<AwaitedMount> awaited() {
    return awaited;
  }

  private List<AwaitedMount> findAwaited() {
    Map<SessionId, Long> late = late();
    return describe(late.keySet().stream().filter(isStale.negate()).toList(), late);
  }

  /** By how many nanoseconds sessions are late that may hold others up. */
  private Map<SessionId, Long> late() {
    Map<SessionId, Long> late = leases.with(table -> table.awaited(nanoClock.getAsLong()));
    return late == null ? Map.of() : late;
  }

  /** The first {@link AwaitedMount#COUNT_MAX} of these sessions, the stale ones last. */
  private List<AwaitedMount> describe(
      Collection<SessionId> sessions, Map<SessionId, Long> lateNanos) {
    if (sessions.isEmpty()) {
      return List.of();
    }
    try (MetaStore.Snapshot snapshot = state.snapshot()) {
      StateFacts facts = new StateFacts(snapshot);
      return sessions.stream()
          .sorted(Comparator.comparing(isStale::test).thenComparing(Comparator.naturalOrder()))
          .flatMap(session -> Stream.ofNullable(facts.session(session)))
          .limit(AwaitedMount.COUNT_MAX)
          .map(
              one ->
                  new AwaitedMount(
                      one.session(),
                      one.client(),
                      TimeUnit.NANOSECONDS.toMillis(lateNanos.getOrDefault(one.session(), 0L))))
          .toList();
    }
  }

  /** This server begins to lead; what sessions believe is what another leader has told them. */
  public void began(long term) {
    try (MetaStore.Snapshot snapshot = state.snapshot()) {
      StateFacts facts = new StateFacts(snapshot);
      Collection<SessionId> before = facts.leaseTakers();
      LeaseTable table =
          new LeaseTable(term, facts.appliedIndex(), before, times, nanoClock.getAsLong());
      List<Written> rows = facts.written();
      for (Written one : rows) {
        table.written(one.session(), one.sequence(), one.inodes());
      }
      if (new StoredUsage(snapshot).hasQuotas()) { // the last leader's recalls may have been lost
        table.revokeWriters(rows, nanoClock.getAsLong());
      }
      LateDeliveryTable.enabled(snapshot).forEach(table.staleReaders()::enable);
      leases.become(table);
    }
  }

  /** It leads no more: all who wait here are to ask the next leader. */
  public void ended() {
    leases.become(null);
    awaited = List.of();
    line.redirectAll();
    questions.redirectAll();
    lookSoon(); // those at the gate find no table, and are redirected
  }

  private void applied(List<Command> commands, List<Outcome> outcomes) {
    for (int i = 0; i < commands.size(); i++) {
      if (outcomes.get(i).errno() == Errno.OK) {
        switch (commands.get(i).mutation()) {
          case Mutation.CloseSession _ -> end(commands.get(i).session());
          case Mutation.ExpireSession expire -> end(expire.expired());
          case Mutation.Delegation _ -> lookSoon();
          case Mutation.DeleteSnapshot _ -> snapshotDeleted(outcomes.get(i).result());
          case Mutation.Together together when together.flush() -> flushed(commands.get(i));
          default -> {}
        }
      }
    }
  }

  private void snapshotDeleted(Result result) {
    if (result instanceof Result.Granted snapshot) {
      leases.with(
          table -> {
            table.snapshotDeleted(snapshot.first());
            return null;
          });
    }
  }

  private void recallForQuotas(QuotaRecalls recalls) {
    if (recalls.all() || !recalls.inodes().isEmpty()) {
      leases.with(
          table -> {
            if (recalls.all()) {
              table.revokeWriters(state.written(), nanoClock.getAsLong());
            } else {
              table.recallWriters(recalls.inodes(), nanoClock.getAsLong());
            }
            return null;
          });
      lookSoon();
    }
  }

  private void flushed(Command command) {
    leases.with(
        table -> {
          Written written = state.written(command.session(), command.sequence());
          if (written != null) {
            table.flushed(
                new Told(written.session(), written.inodes(), state.appliedIndex()),
                written.sequence());
          }
          return null;
        });
  }

  private void end(SessionId session) {
    leases.with(
        table -> {
          table.end(session);
          return null;
        });
    line.end(session);
    lookSoon();
  }

  /** What a session may believe of what an answer tells. */
  public GrantedLeases granted(Told told) {
    GrantedLeases granted =
        leases.with(
            table -> {
              long now = nanoClock.getAsLong();
              return new GrantedLeases(
                  table.generation(told.session()),
                  leases.look(table, table.worthLeasing(told, now), now));
            });
    if (!gate.isIdle()) {
      lookSoon(); // a change may have given way to this
    }
    return granted == null ? GrantedLeases.NOTHING : granted;
  }

  /** See {@link LeaseTable#hasLateWriter}. */
  public boolean hasLateWriter(Told told) {
    Boolean late =
        leases.with(
            table -> table.hasLateWriter(told.session(), told.inodes(), nanoClock.getAsLong()));
    return late != null && late;
  }

  /** Several times a second: time has passed. */
  public void tick() {
    long now = nanoClock.getAsLong();
    List<SessionId> lapsed = leases.with(table -> table.tick(now));
    if (lapsed != null && !lapsed.isEmpty()) {
      LOG.info("read leases of sessions {} expired: no keep-alive", lapsed);
    }
    line.endPeriods(now);
    delegations.tick();
    lookSoon();
    awaited = findAwaited();
  }

  /** Has one more round looked at those who wait, on another thread. */
  public void lookSoon() {
    if (reasons.getAndIncrement() == 0) {
      try {
        executor.execute(this::look);
      } catch (RejectedExecutionException | OutOfMemoryError e) {
        reasons.set(0); // too much to do, or no thread: the next tick tries again
      }
    }
  }

  private void look() {
    try {
      int seen;
      do {
        seen = reasons.get();
        gate.look();
        barrier.look(nanoClock.getAsLong());
        line.look(nanoClock.getAsLong());
        questions.look(nanoClock.getAsLong());
        afterRound.run();
      } while (reasons.addAndGet(-seen) > 0);
    } catch (FsException e) {
      LOG.warn("cannot process lease waiters: {}", e.getMessage());
      reasons.set(0); // the next tick tries again
    }
  }
}
