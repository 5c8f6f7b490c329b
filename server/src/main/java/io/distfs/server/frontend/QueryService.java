package io.distfs.server.frontend;

import io.distfs.rules.query.NamespaceReader;
import io.distfs.rules.query.ReachCache;
import io.distfs.rules.query.Space;
import io.distfs.rules.row.MetaStore;
import io.distfs.server.access.ScopeChecks;
import io.distfs.server.lease.LeaseManager;
import io.distfs.server.lease.ReadSet;
import io.distfs.server.lock.LockAdmission;
import io.distfs.server.metadata.MetadataContext;
import io.distfs.server.metadata.Read;
import io.distfs.server.metadata.ReadGate;
import io.distfs.server.metadata.ReadOnlyGuard;
import io.distfs.server.metadata.RunningQueries;
import io.distfs.server.session.SessionService;
import io.distfs.server.space.SpaceAdmission;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Generation;
import io.distfs.shared.message.LeasedQuery;
import io.distfs.shared.message.Query;
import io.distfs.shared.message.QueryFootprint;
import io.distfs.shared.metrics.Metrics;
import io.distfs.shared.route.Call;
import io.distfs.shared.transport.Request;
import java.util.List;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Serves the queries of clients on the leader, from snapshots behind a {@link ReadGate}.
 * Thread-safe; handlers never block.
 */
public final class QueryService {
  /** For queries that do not ask for it. */
  private static final Space NO_SPACE = new Space(0, 0);

  private final ReadGate gate;
  private final RunningQueries running;
  private final LeaseManager leases;
  private final SpaceAdmission space;
  private final LockAdmission locks;
  private final SessionService sessions;
  private final ScopeChecks scopes;
  private final ReachCache reach = new ReachCache();

  /** What a query passes on its way to the state. */
  public record Parts(
      LeaseManager leases,
      SpaceAdmission space,
      LockAdmission locks,
      SessionService sessions,
      ScopeChecks scopes) {}

  /** A service over these parts, which stay the caller's. */
  public QueryService(MetadataContext context, Parts parts) {
    this.gate = context.newQueryGate();
    this.running = new RunningQueries(gate);
    this.leases = parts.leases();
    this.space = parts.space();
    this.locks = parts.locks();
    this.sessions = parts.sessions();
    this.scopes = parts.scopes();
  }

  /** Exports the queue of queries. */
  public void exportTo(Metrics metrics) {
    gate.exportTo(metrics, "query");
  }

  /** {@code QUERY}: from a snapshot taken after a read barrier. */
  public void query(Query query, Call<Answer> call) {
    admit(call.request(), query);
    // The request names no session.
    serve(
        new LeasedQuery(SessionId.SYSTEM, Generation.NONE, query),
        call,
        (answer, _) -> call.replyOrRepeat(answer, () -> query(query, call)));
  }

  /** Throws unless the sender's key may send such a query at all. */
  void admit(Request request, Query query) {
    ReadOnlyGuard.check(request, query);
    scopes.requirePossible(request, query);
    if (query instanceof Query.FindLock find && request.scoped() != null) {
      sessions.requireOwner(request, find.session());
    }
  }

  /** Sends the response to a query. */
  interface Replier {
    void reply(Answer answer, ReadSet readSet);
  }

  /**
   * Responds with all changes that any session had acknowledged when the query arrived.
   *
   * <p>A writer's committed changes may lead to other inodes that are dirty too, one step further
   * in each round. What is dirty after the last step has become so since the query arrived, and
   * beside a busy writer a wait for it would never end.
   */
  void serve(LeasedQuery request, Call<?> call, Replier replier) {
    boolean skipsBarrier = !request.sureOf().equals(Generation.NONE);
    if (request.query() instanceof Query.Prefetch && !request.session().equals(SessionId.SYSTEM)) {
      // No round of recalls: an inode that may be dirty gets no lease, and is omitted for that.
      read(request, call, replier, 0, skipsBarrier);
      return;
    }
    int steps =
        switch (request.query()) {
          case Query.Lookup lookup -> lookup.names().size();
          case Query.ReadDirectory _,
              Query.ReadDirectories _,
              Query.GetListings _,
              Query.GetNames _ ->
              1;
          default -> 0;
        };
    read(request, call, replier, steps + 1, skipsBarrier);
  }

  /**
   * One round.
   *
   * @param skipsBarrier whether to try without a read barrier, which takes longer than all else
   */
  private void read(
      LeasedQuery request, Call<?> call, Replier replier, int rounds, boolean skipsBarrier) {
    ObjLongConsumer<Answer> respond =
        (answer, index) -> {
          List<InodeId> inodes = List.copyOf(QueryFootprint.of(request.query()).leasable(answer));
          ReadSet readSet = new ReadSet(request.session(), inodes, index);
          Query needed = withoutPrefetch(request.query());
          if (needed != null && leases.hasLateWriter(readSet.session(), inodes)) {
            // A prefetch is no reason to wait for an unresponsive mount, or to end its session.
            read(
                new LeasedQuery(request.session(), request.sureOf(), needed),
                call,
                replier,
                rounds,
                skipsBarrier);
            return;
          }
          Runnable again = () -> read(request, call, replier, rounds - 1, false);
          if (rounds > 0 && leases.queries().hold(readSet, call.responder(), again)) {
            return;
          }
          if (skipsBarrier
              && !leases.leases().isCurrent(readSet, request.sureOf(), gate.ledNanos())) {
            read(request, call, replier, rounds, false);
          } else {
            replier.reply(answer, readSet);
          }
        };
    Read attempt =
        running.read(
            request.query(),
            call.responder(),
            snapshot ->
                scopes.answer(
                    call.request(), request.query(), snapshot, query -> answer(query, snapshot)),
            respond);
    if (skipsBarrier) {
      gate.bypass(attempt, call.responder());
    } else {
      gate.enter(attempt, call.responder());
    }
  }

  /** The part of a query that its sender needs; null if that is all of it. */
  private static @Nullable Query withoutPrefetch(Query query) {
    return query instanceof Query.Lookup lookup && lookup.pageEntries() > 0
        ? lookup.withoutPage()
        : null;
  }

  /** What a view of the state says. */
  private Answer answer(Query query, MetaStore.Snapshot snapshot) {
    if (query instanceof Query.FindLock find) {
      locks.prepareTest(find, snapshot);
    }
    return switch (query) {
      case Query.RoomFor room -> space.roomFor(room, snapshot);
      case Query.StatFilesystem _, Query.GetUsage _, Query.ListQuotas _ ->
          new NamespaceReader(snapshot).answer(query, space.reportedSpace(snapshot));
      default -> new NamespaceReader(snapshot, reach).answer(query, NO_SPACE);
    };
  }
}
