package io.distfs.server.repair;

import io.distfs.rules.row.BlockRow;
import io.distfs.rules.row.WalkRecord;
import io.distfs.server.task.WalkCheckpoint;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.message.Walk;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Scans the block table: counts replicas and fills the backlog. A pass begins only when its result
 * may differ from the last one's, so an idle cluster reads no row. A few degraded blocks need no
 * pass: see {@link TableTally}. Not thread-safe.
 */
final class RepairScan {
  private static final Logger LOG = LoggerFactory.getLogger(RepairScan.class);

  /**
   * The rest after a pass, in multiples of its duration: scanning takes 5 % of a thread at most.
   */
  private static final int REST = 20;

  private static final long REST_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(500);

  private final RepairPorts ports;
  private final Backlog backlog;
  private final Retries retries;
  private final LongSupplier nanoClock;
  private @Nullable Pass current;
  private @Nullable Pass last;
  private boolean hurried;
  private long recountDueNanos;
  private List<String> loggedObstacles = List.of();

  /** Why a pass is due. */
  private enum Cause {
    /** A new leader, a change of the servers, a command, or work that remains. */
    EVENT,
    /** The log has grown while blocks are stuck. */
    STUCK,
    /** The log has grown, long after the last pass. It finds replicas that share a domain. */
    ROUTINE
  }

  /**
   * One pass over the table. It begins where an unfinished one stopped, also under another leader.
   */
  private final class Pass {
    private final Cause cause;
    private final TableWalk walk;
    private final WalkCheckpoint checkpoint;
    private final TableTally tally;
    private final long appliedIndex;
    private long endedNanos;

    Pass(Cause cause, RepairSnapshot state, Census census) {
      WalkRecord stored = state.storedWalk();
      this.cause = cause;
      this.walk = new TableWalk(nanoClock, ScanPosition.decode(stored.position()));
      this.checkpoint = new WalkCheckpoint(Walk.REPAIR, stored, ports.log(), nanoClock);
      this.tally = new TableTally(new Findings(backlog, retries, nanoClock, census));
      this.appliedIndex = state.appliedIndex();
    }

    /** Returns whether the pass has ended. */
    boolean step(RepairSnapshot state, Topology cluster) {
      if (walk.step(state, row -> tally.visit(row, cluster))) {
        checkpoint.complete(() -> ByteString.EMPTY);
        endedNanos = nanoClock.getAsLong();
        return true;
      }
      if (walk.position().equals(TableWalk.BEGINNING)) {
        backlog.rewind();
      }
      if (cause == Cause.EVENT) { // or its own log entries would cause the next pass
        checkpoint.advance(() -> ScanPosition.encode(walk.position()));
      }
      return false;
    }

    boolean isOfSameMap(Topology cluster) {
      return tally.total().cluster().map().epoch() == cluster.map().epoch();
    }

    boolean isOutdated(Topology cluster, long ticket) {
      return ticket != tally.total().ticket()
          || tally.ofUnwatched().hasWork()
          || !cluster.resembles(tally.total().cluster());
    }

    @Nullable Cause causeOfNext(long index, Topology cluster, long ticket) {
      long rested = nanoClock.getAsLong() - endedNanos;
      if (rested < restNanos(walk.workedNanos())) {
        return null;
      }
      if (isOutdated(cluster, ticket)) {
        return Cause.EVENT;
      }
      if (index == appliedIndex) {
        return null;
      }
      if (tally.ofUnwatched().isStuck()) {
        return Cause.STUCK;
      }
      return rested > TableWalk.routineNanos(walk.rows()) ? Cause.ROUTINE : null;
    }
  }

  RepairScan(RepairPorts ports, Backlog backlog, Retries retries) {
    this.ports = ports;
    this.backlog = backlog;
    this.retries = retries;
    this.nanoClock = ports.nanoClock();
  }

  private static long restNanos(long workedNanos) {
    return Math.max(REST_NANOS_MIN, REST * workedNanos);
  }

  /** The result of the last complete pass and of the recounts since, or null. */
  @Nullable Census census() {
    return last == null ? null : last.tally.total();
  }

  /** Has a changed row counted by its ID; false if that takes another pass. */
  boolean watch(BlockId block) {
    boolean inLast = last == null || last.tally.watch(block);
    boolean inCurrent = current == null || current.tally.watch(block);
    return inLast && inCurrent;
  }

  /** Whether the census includes all that {@link #watch} has accepted. */
  boolean hasCountedWatched() {
    return last != null && !last.tally.hasNews();
  }

  int watchedCount() {
    return (last == null ? 0 : last.tally.watchedCount())
        + (current == null ? 0 : current.tally.watchedCount());
  }

  /** Begins the next pass without a rest. */
  void hurry() {
    hurried = true;
  }

  /**
   * Reads a few pages, if any are due.
   *
   * @param ticket the number of scan requests made before the snapshot was taken
   * @return whether there is more to read at once
   */
  boolean step(RepairSnapshot state, Topology cluster, long ticket) {
    Cause cause = causeOfPass(state, cluster, ticket);
    if (cause != null) {
      hurried = false;
      retries.expire(nanoClock.getAsLong());
      current = new Pass(cause, state, new Census(cluster, ticket));
    }
    if (current != null && current.step(state, cluster)) {
      last = current;
      current = null;
      recount(last.tally, state, cluster);
    } else if (last != null
        && last.isOfSameMap(cluster)
        && nanoClock.getAsLong() - recountDueNanos >= 0
        && last.tally.needsRecount(state.appliedIndex(), cluster)) {
      retries.expire(nanoClock.getAsLong());
      recount(last.tally, state, cluster);
    }
    boolean refilled = refill(state, cluster);
    // A routine pass reads one page a period, until something waits for its end.
    return refilled
        || (current != null
            && (current.cause != Cause.ROUTINE || hurried || current.isOutdated(cluster, ticket)));
  }

  private @Nullable Cause causeOfPass(RepairSnapshot state, Topology cluster, long ticket) {
    Pass newest = current == null ? last : current;
    if (newest == null || !newest.isOfSameMap(cluster) || (current == null && hurried)) {
      return Cause.EVENT;
    }
    return current == null ? newest.causeOfNext(state.appliedIndex(), cluster, ticket) : null;
  }

  private void recount(TableTally tally, RepairSnapshot state, Topology cluster) {
    long began = nanoClock.getAsLong();
    tally.recount(state, cluster);
    long ended = nanoClock.getAsLong();
    recountDueNanos = ended + restNanos(ended - began);
    List<String> obstacles =
        tally.total().obstacles().stream().map(Obstacle::reason).distinct().toList();
    obstacles.stream()
        .filter(reason -> !loggedObstacles.contains(reason))
        .forEach(reason -> LOG.warn("repair cannot proceed: {}", reason));
    loggedObstacles = obstacles;
  }

  /**
   * Reads one page for the most urgent queue that overflowed and has run low; false if none has.
   */
  private boolean refill(RepairSnapshot state, Topology cluster) {
    for (Priority priority : Priority.values()) {
      BlockId after = backlog.refillAfter(priority);
      if (after != null) {
        List<BlockRow> page = state.rowsAfter(after, TableWalk.PAGE);
        page.stream()
            .filter(row -> isReady(row, priority, cluster))
            .forEach(row -> backlog.add(priority, row.block(), Hints.NONE));
        backlog.refilledTo(priority, page.size() < TableWalk.PAGE ? null : page.getLast().block());
        return true;
      }
    }
    return false;
  }

  private boolean isReady(BlockRow row, Priority priority, Topology cluster) {
    Action action = RepairPlanner.plan(row, cluster, Hints.NONE);
    Retries.Retry retry = retries.of(row.block());
    return action != null
        && action.priority() == priority
        && (retry == null || retry.isDue(nanoClock.getAsLong()));
  }
}
