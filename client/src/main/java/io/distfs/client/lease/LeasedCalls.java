package io.distfs.client.lease;

import io.distfs.client.call.InTheWayException;
import io.distfs.client.call.MetaCalls;
import io.distfs.client.call.ServerCalls;
import io.distfs.client.clock.ClientClock;
import io.distfs.client.clock.Deadline;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.AwaitLease;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Footprint;
import io.distfs.shared.message.Generation;
import io.distfs.shared.message.Lease;
import io.distfs.shared.message.LeasedKeepAlive;
import io.distfs.shared.message.LeasedOutcome;
import io.distfs.shared.message.LeasedQuery;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Query;
import io.distfs.shared.message.QueryFootprint;
import io.distfs.shared.message.Result;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Asks and changes with leases as long as there are any, else without. Thread-safe.
 *
 * <p>Where a change meets leases of others, the leader is asked to have them given back, and
 * whoever made it is told when to try again.
 */
public final class LeasedCalls implements MetaCalls {
  /** More than the leader holds such an answer back. */
  private static final Duration AWAIT_LIMIT = Duration.ofMillis(AwaitLease.MILLIS_MAX + 2000);

  private static final Duration READERS_LIMIT = Duration.ofSeconds(2);

  private final ServerCalls calls;
  private final HeldLeases held;
  private final WriteLeases writes;
  private final ClientClock clock;
  private volatile Function<@Nullable InodeId, CompletableFuture<Void>> pushAhead =
      _ -> CompletableFuture.completedFuture(null);

  public LeasedCalls(ServerCalls calls, HeldLeases held, WriteLeases writes, ClientClock clock) {
    this.calls = calls;
    this.held = held;
    this.writes = writes;
    this.clock = clock;
  }

  /**
   * Sets the function that sends what is written behind, and completes once that is committed. It
   * receives the file if its upload may send the query, which must not wait for the changes behind
   * its own barrier. Other queries have to see those.
   */
  public void pushUpToBy(Function<@Nullable InodeId, CompletableFuture<Void>> push) {
    pushAhead = push;
  }

  /** The servers are asked only about what they know all of. */
  @Override
  public CompletableFuture<Answer> query(HostPort to, Query query, Duration deadline) {
    if (query instanceof Query.Prefetch prefetch) {
      return prefetch(to, prefetch, deadline);
    }
    long asked = clock.nanos();
    if (query instanceof Query.Lookup lookup && isUntouched(lookup)) {
      // So who makes or removes files does not wait for a commit with each other name there.
      Query alone = lookup.withoutPage();
      return ask(to, alone, deadline)
          .thenCompose(
              answer ->
                  leadsToNothingAhead(answer, asked)
                      ? CompletableFuture.completedFuture(answer)
                      : whole(to, alone, answer, asked, deadline));
    }
    return writes.isAhead(QueryFootprint.of(query).inodes())
        ? askAfterCommit(to, query, deadline)
        : ask(to, query, deadline).thenCompose(answer -> whole(to, query, answer, asked, deadline));
  }

  /** A prefetch is not worth a commit: it omits what is dirty when it leaves or returns. */
  private CompletableFuture<Answer> prefetch(HostPort to, Query.Prefetch query, Duration deadline) {
    List<InodeId> clean = query.inodes().stream().filter(this::isClean).toList();
    if (clean.isEmpty()) {
      return CompletableFuture.completedFuture(new Answer.Refused(Errno.EBUSY));
    }
    Query sent =
        switch (query) {
          case Query.GetFileMaps _ -> new Query.GetFileMaps(clean);
          case Query.GetListings _ -> new Query.GetListings(clean);
          case Query.GetNames _ -> new Query.GetNames(clean);
          case Query.GetInodes _ -> new Query.GetInodes(clean);
        };
    return ask(to, sent, deadline)
        .thenApply(
            answer -> answer instanceof Answer.Divisible all ? all.retain(this::isClean) : answer);
  }

  private boolean isClean(InodeId inode) {
    return !writes.isAhead(List.of(inode));
  }

  /** Of a dirty directory the name is worth more at once than its neighbours after a commit. */
  private boolean isUntouched(Query.Lookup lookup) {
    return lookup.names().size() == 1
        && (lookup.pageEntries() == 0 || writes.isAhead(List.of(lookup.base())))
        && !writes.isAhead(new Name(lookup.base(), lookup.names().getFirst()));
  }

  private boolean leadsToNothingAhead(Answer answer, long askedNanos) {
    if (!(answer instanceof Answer.Chain chain)) {
      return false;
    }
    List<InodeId> steps = chain.steps().stream().map(Attributes::inode).toList();
    return !writes.isAhead(steps) && !writes.hasSettledSince(steps, askedNanos);
  }

  /** Asks again if the response may lack a change that was dirty when the query left. */
  private CompletableFuture<Answer> whole(
      HostPort to, Query query, Answer answer, long askedNanos, Duration deadline) {
    Set<InodeId> told = QueryFootprint.of(query).cached(answer);
    if (writes.isAhead(told)) {
      return askAfterCommit(to, query, deadline);
    }
    return writes.hasSettledSince(told, askedNanos)
        ? ask(to, query, deadline)
        : CompletableFuture.completedFuture(answer);
  }

  /** Not when the commit comes so late that nobody waits for the answer any more. */
  private CompletableFuture<Answer> askAfterCommit(HostPort to, Query query, Duration deadline) {
    Deadline end = Deadline.in(clock, deadline);
    InodeId uploaded =
        switch (query) {
          case Query.RoomFor room -> room.inode();
          case Query.GetInlineData get -> get.inode();
          default -> null;
        };
    return pushAhead
        .apply(uploaded)
        .thenCompose(
            _ ->
                end.passed()
                    ? CompletableFuture.failedFuture(
                        new FsException(Errno.ETIMEDOUT, "earlier changes were committed late"))
                    : ask(to, query, deadline));
  }

  private CompletableFuture<Answer> ask(HostPort to, Query query, Duration deadline) {
    SessionId session = held.session();
    if (session == null) {
      return calls.query(to, supported(query), deadline);
    }
    long asked = clock.nanos();
    Generation sureOf = QueryFootprint.of(query).takesLeases() ? held.sureOf() : Generation.NONE;
    return calls
        .query(to, new LeasedQuery(session, sureOf, supported(query)), deadline)
        .thenApply(
            reply -> {
              // What only this client may change stays true, also while it is wanted back.
              List<InodeId> told =
                  QueryFootprint.of(query).cached(reply.answer()).stream()
                      .filter(inode -> !writes.isHeldSince(inode, asked))
                      .toList();
              held.answered(reply.generation(), reply.leases(), told, asked);
              return reply.answer();
            });
  }

  /** A leader of 0.4.0 rejects a query that asks for a map along with attributes. */
  private Query supported(Query query) {
    if (writes.hasHint(LeasedKeepAlive.Hint.SAFE_DEFAULTS)) {
      return query;
    }
    return switch (query) {
      case Query.Lookup lookup ->
          new Query.Lookup(lookup.base(), lookup.names(), lookup.pageEntries());
      case Query.GetAttributes get -> new Query.GetAttributes(get.inode());
      default -> query;
    };
  }

  @Override
  public CompletableFuture<Outcome> mutate(HostPort to, Command command, Duration deadline) {
    if (!command.session().equals(held.session())) {
      return plainly(to, command, deadline);
    }
    long asked = clock.nanos();
    Command dressed = dressed(command);
    return calls
        .mutateLeased(to, dressed, deadline)
        .thenApply(
            reply -> {
              held.outcomeIn(reply.generation());
              Result result = reply.outcome().result();
              if (dressed.mutation() instanceof Mutation.Together
                  && !(result instanceof Result.OutOfOrder)) {
                writes.commands().answered(command.sequence(), result instanceof Result.Parts);
              }
              return outcome(to, command, reply, asked);
            });
  }

  /** A failure only leaves the recalls to each change. */
  @Override
  public CompletableFuture<Boolean> recallReaders(HostPort to, List<InodeId> inodes) {
    SessionId session = held.session();
    if (session == null) {
      return CompletableFuture.completedFuture(false);
    }
    var wanted = inodes.stream().map(inode -> new AwaitLease.Wanted(inode, false)).toList();
    return calls
        .recallReaders(to, new AwaitLease(session, wanted), READERS_LIMIT)
        .handle((_, thrown) -> thrown == null);
  }

  private CompletableFuture<Outcome> plainly(HostPort to, Command command, Duration deadline) {
    return calls
        .mutate(to, command, deadline)
        .thenApply(
            outcome -> {
              held.outcomeIn(Generation.NONE);
              return undressed(command.mutation(), outcome);
            });
  }

  /** Asks with a change for the lease to go on changing the same inodes ahead. */
  private Command dressed(Command command) {
    if (!(command.mutation() instanceof Mutation.Together
        || Mutation.Together.takes(command.mutation()))) {
      return command;
    }
    List<Long> over = writes.commands().over(command.sequence());
    Mutation dressed =
        switch (command.mutation()) {
          case Mutation.Together together ->
              new Mutation.Together(together.parts(), together.flush(), over);
          case Mutation other -> alone(other, over);
        };
    return new Command(command.session(), command.sequence(), command.lowestOpen(), dressed);
  }

  /** It is made when the servers carry it out: a time so far off does not count. */
  private static Mutation alone(Mutation mutation, List<Long> over) {
    return new Mutation.Together(
        List.of(new Mutation.Together.Part(Timestamp.EPOCH, mutation)), false, over);
  }

  private static Outcome undressed(Mutation sent, Outcome outcome) {
    return outcome.result() instanceof Result.Parts parts && Mutation.Together.takes(sent)
        ? parts.outcomes().getFirst()
        : outcome;
  }

  private Outcome outcome(HostPort to, Command command, LeasedOutcome reply, long asked) {
    Outcome outcome = undressed(command.mutation(), reply.outcome());
    // A lock request waits by itself: it may have to be interruptible, and have no deadline.
    if (!reply.inTheWay().isEmpty() && !(command.mutation() instanceof Mutation.SetLock)) {
      throw new InTheWayException(
          calls
              .awaitLease(to, new AwaitLease(command.session(), reply.inTheWay()), AWAIT_LIMIT)
              .exceptionally(_ -> null)); // the next try tells
    }
    if (isOvertaken(command.mutation(), outcome)) {
      throw new InTheWayException(CompletableFuture.completedFuture(null));
    }
    if (outcome.errno() == Errno.OK && writes.areOf(command.session())) {
      carriedOut(command, Told.by(command.mutation(), outcome.result()), reply, asked);
    }
    return outcome;
  }

  private void carriedOut(Command command, Set<InodeId> touched, LeasedOutcome reply, long asked) {
    Mutation change = command.mutation();
    if (change instanceof Mutation.Together) {
      writes.flushed(command.sequence(), touched);
      return;
    }
    if (change instanceof Mutation.SetSessionMode) {
      writes.modeChanged(command.sequence());
    } else if (Mutation.Together.takes(change)
        && writes.hasHint(LeasedKeepAlive.Hint.QUOTAS)
        && writes.hasHint(LeasedKeepAlive.Hint.SAFE_DEFAULTS)) {
      writes
          .credit()
          .noteOutcome(reply.leases().stream().anyMatch(lease -> lease.kind() == Lease.Kind.WRITE));
    }
    held.answered(reply.generation(), reply.leases(), touched, asked);
    writes.granted(
        command.sequence(),
        reply.leases(),
        inode ->
            change instanceof Mutation.Claim
                || (change instanceof Mutation.MakeNode make && make.inode().equals(inode)),
        asked);
  }

  /** An answer that comes a second time does not tell any more what was in the way. */
  private static boolean isOvertaken(Mutation mutation, Outcome outcome) {

    return outcome.errno() == Errno.EAGAIN
        && outcome.result() instanceof Result.None
        && Footprint.of(mutation).kind().isRetriedOnEagain();
  }
}
