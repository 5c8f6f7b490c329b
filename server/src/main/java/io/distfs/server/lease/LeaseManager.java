package io.distfs.server.lease;

import io.distfs.rules.apply.QuotaRecalls;
import io.distfs.rules.query.StateFacts;
import io.distfs.rules.query.StoredUsage;
import io.distfs.rules.row.LateDeliveryTable;
import io.distfs.rules.row.MetaStore;
import io.distfs.rules.row.Written;
import io.distfs.server.metadata.AdmittedCommand;
import io.distfs.server.metadata.Batcher;
import io.distfs.server.metadata.MetadataContext;
import io.distfs.server.metadata.MetadataState;
import io.distfs.server.metadata.SystemCommands;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.AwaitRecall;
import io.distfs.shared.message.AwaitedMount;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Generation;
import io.distfs.shared.message.LeasedKeepAlive;
import io.distfs.shared.message.LeasesEvicted;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Recalled;
import io.distfs.shared.message.Result;
import io.distfs.shared.route.Call;
import io.distfs.shared.transport.Responder;
import io.distfs.shared.wire.CommandCodec;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The leader's entry point for leases. It keeps the table in step with the log and with the reports
 * of clients. Whenever that may unblock a request, a round retries all that wait. Thread-safe;
 * never blocks.
 */
public final class LeaseManager implements SystemCommands.Gate {
  private static final Logger LOG = LoggerFactory.getLogger(LeaseManager.class);

  private final MetadataState state;
  private final Executor executor;
  private final LongSupplier nanoClock;
  private final Predicate<SessionId> isStale;
  private final Supplier<GrantPolicy> policies;
  private final LeaseTimes times;
  private final Leases leases;
  private final LeaseInspection inspection;
  private final RecallSender sender;
  private final DelegationRecalls delegations;
  private final ChangeGate changes;
  private final QueryGate queries;
  private final ReleaseWaits releases;
  private final FlushBarrier barrier;

  /** Requests for a round that no round has served yet. One is running or queued unless it is 0. */
  private final AtomicInteger roundRequests = new AtomicInteger();

  private volatile List<AwaitedMount> awaited = List.of();
  private volatile Runnable afterRound = () -> {};

  /**
   * Admitted commands go to the batcher. Rounds run on the context's pool for keep-alives.
   *
   * @param policies makes the policy of each term
   */
  public LeaseManager(
      MetadataContext context,
      Batcher batcher,
      Predicate<SessionId> isStale,
      Supplier<GrantPolicy> policies) {
    this.state = context.state();
    this.executor = context.keepAlives();
    this.nanoClock = context.nanoClock();
    this.isStale = isStale;
    this.policies = policies;
    this.times = LeaseTimes.of(context.session());
    this.leases = new Leases(state::appliedIndex);
    this.inspection = new LeaseInspection(context, leases, isStale);
    this.sender = new RecallSender(leases);
    this.delegations = new DelegationRecalls(context, leases, sender, isStale, batcher);
    this.changes = new ChangeGate(context, leases, delegations, batcher, this::requestRound);
    this.queries = new QueryGate(leases, nanoClock, this::requestRound);
    this.releases = new ReleaseWaits(leases, nanoClock, this::requestRound);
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

  public LeaseInspection inspection() {
    return inspection;
  }

  public DelegationRecalls delegations() {
    return delegations;
  }

  public ChangeGate changes() {
    return changes;
  }

  public QueryGate queries() {
    return queries;
  }

  public ReleaseWaits releases() {
    return releases;
  }

  public LeaseTimes times() {
    return times;
  }

  /**
   * Mounts that others may have to wait for; none unless this server leads. As of the last tick,
   * because every probe for the leader asks, on an event loop.
   */
  public List<AwaitedMount> awaited() {
    return awaited;
  }

  @Override
  public void enter(Mutation mutation, Responder responder) {
    Command command = Command.system(mutation);
    var admitted =
        new AdmittedCommand(
            command, mutation, CommandCodec.encode(command), UnaryOperator.identity());
    changes.enter(admitted, responder, false, nanoClock.getAsLong());
  }

  @Override
  public boolean hasLateWriter(SessionId by, List<InodeId> inodes) {
    return changes.hasLateWriter(by, inodes);
  }

  @Override
  public CompletableFuture<List<AwaitedMount>> flushMounts() {
    return flush(_ -> true).thenApply(left -> inspection.describe(left, inspection.late()));
  }

  /** As {@link #flushMounts} for the sessions that pass a filter. */
  CompletableFuture<Set<SessionId>> flush(Predicate<SessionId> scope) {
    CompletableFuture<Set<SessionId>> unflushed = barrier.request(scope);
    requestRound();
    return unflushed;
  }

  /** The leases that go with a query's response. */
  public GrantedLeases grant(ReadSet read) {
    GrantedLeases granted =
        leases.getOr(
            GrantedLeases.NOTHING,
            term -> {
              ReadSet selected = term.grantor.selectForQuery(read, nanoClock.getAsLong());
              return new GrantedLeases(
                  term.sessions.generation(read.session()), leases.grantRead(term, selected));
            });
    if (!changes.isIdle()) {
      requestRound(); // a change may have yielded to this query
    }
    return granted;
  }

  /** See {@link LeaseSessions#keepAlive}; also null if this server does not lead. */
  public @Nullable Generation keepAlive(LeasedKeepAlive request, boolean isReadOnly) {
    SessionId id = request.session();
    return leases.with(
        term -> {
          term.clean(id, request.clean());
          Generation current =
              term.sessions.keepAlive(id, request.generation(), isReadOnly, nanoClock.getAsLong());
          Objects.requireNonNull(term.sessions.get(id)).takesRecallReasons =
              request.takesRecallReasons();
          return current;
        });
  }

  /** Responds when the session has a lease to release, or after a while. */
  public void awaitRecall(SessionId session, Call<AwaitRecall.Reply> call) {
    sender.add(session, call, nanoClock.getAsLong());
    requestRound();
  }

  /** Releases recalled leases. Returns whether a request may have waited for one. */
  public boolean released(Recalled report) {
    return leases.test(
        term -> {
          boolean hadOpenRecalls = term.table.outbox.hasOpen(report.session());
          term.table.released(report.session(), report.done(), nanoClock.getAsLong());
          return hadOpenRecalls;
        });
  }

  /** See {@link LeaseBudget#evicted}. */
  public boolean evicted(LeasesEvicted report) {
    return leases.getOr(
        true,
        term -> term.budget.evicted(report.session(), report.inodes(), nanoClock.getAsLong()));
  }

  /** This server begins to lead. Of the earlier leases it knows only what the state records. */
  public void began(long termNumber) {
    try (MetaStore.Snapshot snapshot = state.snapshot()) {
      StateFacts facts = new StateFacts(snapshot);
      long now = nanoClock.getAsLong();
      var sessions = new LeaseSessions(termNumber, facts.leaseTakers(), times, isStale, now);
      var term =
          new TermLeases(
              sessions, facts.appliedIndex(), policies.get(), LeaseBudget.Limits.OF_HEAP, now);
      List<Written> rows = facts.written();
      rows.forEach(row -> term.table.writers.add(row.session(), row.sequence(), row.inodes()));
      if (new StoredUsage(snapshot).hasQuotas()) { // the last leader's recalls may have been lost
        term.revocations.revokeAll(rows, nanoClock.getAsLong());
      }
      LateDeliveryTable.enabled(snapshot).forEach(term.table.staleReaders::enable);
      leases.replace(term);
    }
  }

  /** This server no longer leads: all waiting requests are redirected. */
  public void ended() {
    leases.replace(null);
    awaited = List.of();
    releases.redirectAll();
    sender.redirectAll();
    queries.redirectAll();
    requestRound(); // the commands at the gate find no table, and are redirected in their order
  }

  private void applied(List<Command> commands, List<Outcome> outcomes) {
    for (int i = 0; i < commands.size(); i++) {
      Command command = commands.get(i);
      Outcome outcome = outcomes.get(i);
      if (outcome.errno() == Errno.OK) {
        switch (command.mutation()) {
          case Mutation.CloseSession _ -> end(command.session());
          case Mutation.ExpireSession expire -> end(expire.expired());
          case Mutation.AdoptSession adopt -> end(adopt.ended());
          case Mutation.Delegation _ -> requestRound();
          case Mutation.DeleteSnapshot _ when outcome.result() instanceof Result.Granted snapshot ->
              leases.run(term -> term.deletedSnapshots.add(snapshot.first()));
          case Mutation.Together together when together.flush() ->
              leases.run(term -> flushed(term, command));
          default -> {}
        }
      }
    }
  }

  private void flushed(TermLeases term, Command command) {
    Written written = state.written(command.session(), command.sequence());
    if (written != null) {
      term.grantor.flushed(written, state.appliedIndex());
    }
  }

  private void end(SessionId session) {
    leases.run(term -> term.end(session));
    sender.end(session);
    requestRound();
  }

  private void recallForQuotas(QuotaRecalls recalls) {
    if (recalls.all()) {
      leases.run(term -> term.revocations.revokeAll(state.written(), nanoClock.getAsLong()));
      requestRound();
    } else if (!recalls.inodes().isEmpty()) {
      leases.run(term -> term.revocations.downgrade(recalls.inodes(), nanoClock.getAsLong()));
      requestRound();
    }
  }

  /** To be called several times a second. */
  public void tick() {
    long now = nanoClock.getAsLong();
    List<SessionId> expired = leases.getOr(List.of(), term -> term.tick(now));
    if (!expired.isEmpty()) {
      LOG.info("read leases of sessions {} expired: no keep-alive", expired);
    }
    sender.expire(now);
    delegations.tick();
    requestRound();
    awaited = inspection.awaited();
  }

  /** Has a round retry the waiting requests and send the due recalls, on another thread. */
  public void requestRound() {
    if (roundRequests.getAndIncrement() == 0) {
      try {
        executor.execute(this::runRounds);
      } catch (RejectedExecutionException | OutOfMemoryError e) {
        roundRequests.set(0); // the pool is full, or has no thread: the next tick tries again
      }
    }
  }

  private void runRounds() {
    try {
      int served;
      do {
        served = roundRequests.get();
        changes.retry();
        barrier.advance(nanoClock.getAsLong());
        long now = nanoClock.getAsLong();
        releases.retry(now);
        sender.sendDue(now);
        queries.retry(nanoClock.getAsLong());
        afterRound.run();
      } while (roundRequests.addAndGet(-served) > 0);
    } catch (FsException e) {
      LOG.warn("cannot process lease waiters: {}", e.getMessage());
      roundRequests.set(0); // the next tick tries again
    }
  }
}
