package io.distfs.server.leader;

import io.distfs.rules.query.StateFacts;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Result;
import io.distfs.shared.message.StorageChange;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The unused IDs of one of the two grants that the replicated state keeps for the leader. They are
 * valid for one term, and must reach the log in ascending order. A renewal closes all earlier IDs,
 * so that servers can sweep what was written under them and never committed. Not thread-safe.
 */
public final class LeaderGrant {
  private static final long NO_TERM = -1;

  private final LeaderContext context;
  private final Mutation renewal;
  private final Function<StateFacts, Long> storedEnd;
  private final Predicate<Errno> isRetryable;
  private long nextId;
  private long endId;
  private long term = NO_TERM;

  private LeaderGrant(
      LeaderContext context,
      Mutation renewal,
      Function<StateFacts, Long> storedEnd,
      Predicate<Errno> isRetryable) {
    this.context = context;
    this.renewal = renewal;
    this.storedEnd = storedEnd;
    this.isRetryable = isRetryable;
  }

  /** The grant for compacted blocks and packs. Every refusal is retryable. */
  public static LeaderGrant ofRepacks(LeaderContext context) {
    return new LeaderGrant(
        context, new Mutation.GrantRepack(), StateFacts::repackGrantEnd, _ -> true);
  }

  /** The grant for shards and objects. Only the refusal of a closed ID is retryable. */
  public static LeaderGrant ofMoves(LeaderContext context) {
    return new LeaderGrant(
        context,
        new Mutation.Storage(new StorageChange.GrantMoves()),
        StateFacts::moveGrantEnd,
        errno -> errno == Errno.ESTALE);
  }

  /** Whether so many IDs are left, and were granted in this term. */
  public boolean has(int count) {
    return endId - nextId >= count && term == context.raft().term();
  }

  /** The first unused ID. */
  public long nextId() {
    return nextId;
  }

  /** Takes consecutive IDs that the grant {@link #has}, and returns the first. */
  public long draw(int count) {
    nextId += count;
    return nextId - count;
  }

  /** Replaces the grant. Throws as {@link #commit}. */
  public void renew() {
    long requestTerm = context.raft().term();
    Result.Granted granted = (Result.Granted) commit(renewal);
    nextId = granted.first();
    endId = granted.first() + granted.count();
    term = requestTerm;
  }

  /**
   * Runs work that draws and commits IDs. If it throws, their command may never reach the log, so
   * the grant counts as abandoned.
   */
  public <T> T abandonOnFailure(Supplier<T> work) {
    try {
      return work.get();
    } catch (RuntimeException | Error e) {
      term = NO_TERM;
      throw e;
    }
  }

  /**
   * Replaces a grant that an earlier leader or failed work has abandoned. A block that was being
   * written would otherwise never be swept, and hold up a drain.
   */
  public void closeAbandonedIds() {
    if (term != context.raft().term() && context.facts(storedEnd) > 0) {
      renew();
    }
  }

  /**
   * Commits a command that uses IDs of this grant.
   *
   * @throws FsException EAGAIN for a retryable refusal; otherwise as {@link LeaderContext#commit}
   */
  public Result commit(Mutation mutation) {
    return context.commit(
        mutation,
        errno -> {
          endId = nextId; // another leader may have replaced the grant in between
          return new FsException(
              isRetryable.test(errno) ? Errno.EAGAIN : errno,
              nameOf(mutation) + " was refused: " + errno);
        });
  }

  private static String nameOf(Mutation mutation) {
    Object command = mutation instanceof Mutation.Storage(var change) ? change : mutation;
    return command.getClass().getSimpleName();
  }
}
