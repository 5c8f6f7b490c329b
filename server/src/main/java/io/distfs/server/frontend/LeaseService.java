package io.distfs.server.frontend;

import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.LateDeliveryTable;
import io.distfs.rules.row.MetaStore;
import io.distfs.server.access.ScopeChecks;
import io.distfs.server.lease.DelegationRecalls;
import io.distfs.server.lease.GrantedLeases;
import io.distfs.server.lease.LateDeliveries;
import io.distfs.server.lease.LeaseManager;
import io.distfs.server.lease.ReadSet;
import io.distfs.server.metadata.MetadataContext;
import io.distfs.server.metadata.MetadataState;
import io.distfs.server.metadata.ReadGate;
import io.distfs.server.metadata.SystemCommands;
import io.distfs.server.raft.RaftEngine;
import io.distfs.server.session.SessionService;
import io.distfs.server.space.SpaceAdmission;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.AwaitLease;
import io.distfs.shared.message.AwaitRecall;
import io.distfs.shared.message.AwaitedMount;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Generation;
import io.distfs.shared.message.KeepAlive;
import io.distfs.shared.message.Lease;
import io.distfs.shared.message.LeasedKeepAlive;
import io.distfs.shared.message.LeasedOutcome;
import io.distfs.shared.message.LeasedQuery;
import io.distfs.shared.message.LeasesEvicted;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Query;
import io.distfs.shared.message.Recalled;
import io.distfs.shared.route.Call;
import io.distfs.shared.route.Routes;
import io.distfs.shared.transport.MetadataRpcs;
import io.distfs.shared.transport.Responder;
import io.distfs.shared.wire.Empty;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Serves the requests of sessions that take leases, on the leader. The package of {@link
 * LeaseManager} has the rules. Thread-safe; handlers never block.
 */
public final class LeaseService {
  private static final long DELEGATION_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final RaftEngine raft;
  private final MetadataState state;
  private final SessionService sessions;
  private final MutationService mutations;
  private final QueryService queries;
  private final SpaceAdmission space;
  private final SystemCommands commands;
  private final LeaseManager manager;
  private final LateDeliveries deliveries;
  private final ScopeChecks scopes;
  private final Supplier<Timestamp> clock;
  private final MountHints hints;

  private record Room(boolean forBlocks, boolean forInline, Set<LeasedKeepAlive.Hint> hints) {}

  /** The services to whose responses it adds leases, and what it needs for that. */
  public record Parts(
      SessionService sessions,
      MutationService mutations,
      QueryService queries,
      SpaceAdmission space,
      SystemCommands commands,
      LeaseManager manager,
      LateDeliveries deliveries,
      ScopeChecks scopes) {}

  /** A service over these parts, which stay the caller's. */
  public LeaseService(MetadataContext context, Parts parts) {
    this.raft = context.raft();
    this.state = context.state();
    this.sessions = parts.sessions();
    this.mutations = parts.mutations();
    this.queries = parts.queries();
    this.space = parts.space();
    this.commands = parts.commands();
    this.manager = parts.manager();
    this.deliveries = parts.deliveries();
    this.scopes = parts.scopes();
    this.hints = new MountHints(state);
    this.clock = context.clock();
  }

  /** Whether this server leads. Otherwise it redirects the request. */
  private boolean leadsOrRedirects(Responder responder) {
    if (!raft.isLeader()) {
      responder.redirect(raft.leader());
      return false;
    }
    return true;
  }

  /** Adds its requests. */
  public void register(Routes routes) {
    routes.handle(MetadataRpcs.LEASED_KEEP_ALIVE, this::keepAlive);
    routes.handle(MetadataRpcs.LEASED_QUERY, this::query);
    // A follower redirects even a mutation of a later version, which it could not decode.
    routes.handleIf(MetadataRpcs.LEASED_MUTATE, this::leadsOrRedirects, this::mutate);
    routes.handle(MetadataRpcs.AWAIT_RECALL, this::awaitRecall);
    routes.handle(MetadataRpcs.FLUSH_MOUNTS, (_, call) -> flushMounts(call));
    routes.handle(MetadataRpcs.RECALLED, this::recalled);
    routes.handle(MetadataRpcs.LEASES_EVICTED, this::evicted);
    routes.handle(MetadataRpcs.AWAIT_LEASE, this::awaitLease);
    routes.handle(MetadataRpcs.RECALL_READERS, this::recallReaders);
  }

  /** {@code LEASED_KEEP_ALIVE}: behind a read barrier, as {@link SessionService#keepAlive}. */
  private void keepAlive(LeasedKeepAlive request, Call<LeasedKeepAlive.Reply> call) {
    sessions.requireOwner(call.request(), request.session());
    if (leadsOrRedirects(call.responder())) {
      sessions.enterKeepAlive(
          request.session(), (snapshot, _) -> renew(request, snapshot, call), call.responder());
    }
  }

  /**
   * The log must record that the session takes leases before it gets any: later leaders wait for
   * it.
   */
  private void renew(
      LeasedKeepAlive request, MetaStore.Snapshot snapshot, Call<LeasedKeepAlive.Reply> call) {
    StateFacts facts = new StateFacts(snapshot);
    KeepAlive.Reply alive =
        sessions.renew(
            call.request(), new KeepAlive(request.session(), request.orphanPosition()), snapshot);
    Room room =
        new Room(space.allowsWriteBehind(snapshot), facts.hasInlineRoom(), hints.of(snapshot));
    boolean enables =
        request.deliversLate() && !LateDeliveryTable.isEnabled(snapshot, request.session());
    // It may have been marked stale since the snapshot.
    if (!enables && state.takesLeases(request.session())) {
      reply(request, alive, room, call);
      return;
    }
    if (manager.delegations().announceRevoked(snapshot, request.session())) {
      call.fail(Errno.EAGAIN, "a revoked lock delegation is not yet surrendered; try again");
      return;
    }
    if (deliveries.beginReturn(request.session())) {
      call.fail(Errno.EAGAIN, "other clients have yet to release their leases; try again");
      return;
    }
    Mutation take =
        enables
            ? new Mutation.LateDelivery(Mutation.LateDelivery.Step.ENABLE, request.session())
            : new Mutation.TakeLeases(request.session());
    var _ =
        commands
            .propose(take)
            .whenComplete(
                (outcome, failure) -> {
                  if (failure == null && outcome.errno() == Errno.OK) {
                    reply(request, alive, room, call);
                  } else {
                    call.fail(Errno.EAGAIN, "the session could not be recorded; try again");
                  }
                });
  }

  private void reply(
      LeasedKeepAlive request, KeepAlive.Reply alive, Room room, Call<LeasedKeepAlive.Reply> call) {
    Generation now = manager.keepAlive(request, call.request().isReadOnly());
    if (now == null) {
      call.fail(
          Errno.EAGAIN,
          "session " + request.session() + " has not released a recalled lease; try again");
      return;
    }
    int validMillis = (int) TimeUnit.NANOSECONDS.toMillis(manager.times().validNanos());
    call.reply(
        new LeasedKeepAlive.Reply(
            alive,
            now,
            validMillis,
            room.forBlocks() && room.forInline(),
            clock.get(),
            true,
            room.forBlocks() && !room.forInline(),
            room.hints()));
    manager.requestRound(); // a change may have waited for just this
  }

  /** {@code LEASED_QUERY}: as {@link QueryService#query}, with leases on what it has read. */
  private void query(LeasedQuery query, Call<LeasedQuery.Reply> call) {
    sessions.requireOwner(call.request(), query.session());
    queries.admit(call.request(), query.query());
    if (!leadsOrRedirects(call.responder())) {
      return;
    }
    queries.serve(
        query,
        call,
        (answer, read) ->
            call.replyOrRepeat(withLeases(query.query(), answer, read), () -> query(query, call)));
  }

  /** A response with its leases. A prefetch omits the inodes that got none. */
  private LeasedQuery.Reply withLeases(Query query, Answer answer, ReadSet read) {
    GrantedLeases granted = manager.grant(read);
    Answer sent = answer;
    if (query instanceof Query.Prefetch
        && answer instanceof Answer.Divisible all
        && granted.leases().size() < read.inodes().size()) {
      Set<InodeId> leased = granted.leases().stream().map(Lease::inode).collect(Collectors.toSet());
      sent = all.retain(leased::contains);
    }
    return new LeasedQuery.Reply(granted.generation(), granted.leases(), sent);
  }

  /** {@code LEASED_MUTATE}: as {@link MutationService#mutate}, with leases on what it changes. */
  private void mutate(Command command, Call<LeasedOutcome> call) {
    mutations.mutate(command, call, true);
  }

  /** {@code AWAIT_RECALL}: a long poll for recalls. */
  private void awaitRecall(AwaitRecall request, Call<AwaitRecall.Reply> call) {
    sessions.requireOwner(call.request(), request.session());
    if (leadsOrRedirects(call.responder())) {
      manager.awaitRecall(request.session(), call);
    }
  }

  /** {@code RECALLED}. */
  private void recalled(Recalled recalled, Call<Empty> call) {
    sessions.requireOwner(call.request(), recalled.session());
    if (leadsOrRedirects(call.responder())) {
      boolean wasAwaited = manager.released(recalled);
      call.reply(Empty.MESSAGE);
      if (wasAwaited) {
        manager.requestRound();
      }
    }
  }

  /** {@code LEASES_EVICTED}. */
  private void evicted(LeasesEvicted report, Call<Empty> call) {
    sessions.requireOwner(call.request(), report.session());
    if (leadsOrRedirects(call.responder())) {
      if (manager.evicted(report)) {
        call.reply(Empty.MESSAGE);
        manager.requestRound();
      } else {
        call.fail(Errno.EAGAIN, "too many lease recalls are open; try again");
      }
    }
  }

  /** {@code AWAIT_LEASE}: responds once no other session has a lease on these, or after a while. */
  private void awaitLease(AwaitLease request, Call<Empty> call) {
    sessions.requireOwner(call.request(), request.session());
    if (request.wanted().equals(DelegationRecalls.PENDING)) {
      call.responder().afterWhile(DELEGATION_POLL_NANOS, () -> call.reply(Empty.MESSAGE));
    } else if (leadsOrRedirects(call.responder())) {
      manager.releases().awaitFree(scopes.narrow(call.request(), request), call);
    }
  }

  /** {@code RECALL_READERS}. */
  private void recallReaders(AwaitLease request, Call<Empty> call) {
    sessions.requireOwner(call.request(), request.session());
    if (leadsOrRedirects(call.responder())) {
      manager.releases().awaitReaders(scopes.narrow(call.request(), request), call);
    }
  }

  /**
   * {@code FLUSH_MOUNTS}: behind a read barrier, since a deposed leader may not know all writers.
   */
  private void flushMounts(Call<List<AwaitedMount>> call) {
    if (leadsOrRedirects(call.responder())) {
      sessions.afterBarrier((_, _) -> startFlush(call), call.responder());
    }
  }

  private void startFlush(Call<List<AwaitedMount>> call) {
    var _ =
        manager
            .flushMounts()
            .whenComplete(
                (unflushed, failure) -> {
                  if (failure == null) {
                    call.reply(unflushed);
                  } else {
                    ReadGate.fail(call.responder(), failure);
                  }
                });
  }
}
