package io.distfs.server.repair;

import io.distfs.rules.row.BlockRow;
import io.distfs.shared.id.BlockId;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Scans the block table: counts replicas and fills the backlog. A pass begins only when its result
 * may differ from the last one's, so an idle cluster reads no row. Not thread-safe.
 */
final class RepairScan {
  private static final Logger LOG = LoggerFactory.getLogger(RepairScan.class);

  /**
   * The rest after a pass, in multiples of its duration: scanning takes 5 % of a thread at most.
   */
  private static final int REST = 20;

  private static final long REST_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(500);

  /** While the log grows without a scan being requested. It finds replicas that share a domain. */
  private static final long ROUTINE_NANOS = TimeUnit.MINUTES.toNanos(10);

  private final Backlog backlog;
  private final Retries retries;
  private final LongSupplier nanoClock;
  private @Nullable Pass current;
  private @Nullable Pass last;
  private boolean hurried;

  /** One pass over the table. */
  private final class Pass {
    private final TableWalk walk = new TableWalk(nanoClock);
    private final Census census;
    private final long appliedIndex;
    private Retries.@Nullable Retry nextRetry;
    private long endedNanos;

    Pass(Census census, long appliedIndex) {
      this.census = census;
      this.appliedIndex = appliedIndex;
    }

    void visit(BlockRow row, Topology cluster) {
      Priority need = census.count(row);
      Action action = RepairPlanner.plan(row, cluster, Hints.NONE);
      if (action != null) {
        admit(action);
      } else if (need != null) {
        census.blocked(need, () -> Obstacle.of(row, cluster));
      }
    }

    private void admit(Action action) {
      Retries.Retry retry = retries.of(action);
      if (retry != null && retry.isLasting()) {
        census.blocked(action.priority(), () -> new Obstacle(retry.cause(), true));
      } else {
        census.pending(action);
      }
      if (retry == null || retry.isDue(nanoClock.getAsLong())) {
        backlog.offer(action.priority(), action.block());
      }
      if (retry != null && (nextRetry == null || retry.isDue(nextRetry.dueNanos()))) {
        nextRetry = retry;
      }
    }

    boolean isOutdated(long index, Topology cluster, long ticket) {
      long now = nanoClock.getAsLong();
      return ticket != census.ticket()
          || census.hasPending()
          || !cluster.resembles(census.cluster())
          || (nextRetry != null && nextRetry.isDue(now))
          || (index != appliedIndex
              && (!census.obstacles().isEmpty()
                  || census.status(0).withoutCopy() > 0
                  || now - endedNanos > ROUTINE_NANOS));
    }

    boolean isRested() {
      return nanoClock.getAsLong() - endedNanos
          >= Math.max(REST_NANOS_MIN, REST * walk.workedNanos());
    }
  }

  RepairScan(Backlog backlog, Retries retries, LongSupplier nanoClock) {
    this.backlog = backlog;
    this.retries = retries;
    this.nanoClock = nanoClock;
  }

  /** The result of the last complete pass, or null. */
  @Nullable Census census() {
    return last == null ? null : last.census;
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
    if (isPassDue(state, cluster, ticket)) {
      hurried = false;
      retries.expire(nanoClock.getAsLong());
      current = new Pass(new Census(cluster, ticket), state.appliedIndex());
    }
    Pass pass = current;
    if (pass != null && pass.walk.step(state, row -> pass.visit(row, cluster))) {
      finish(pass);
    }
    boolean refilled = refill(state, cluster);
    return refilled || current != null;
  }

  private boolean isPassDue(RepairSnapshot state, Topology cluster, long ticket) {
    Pass newest = current == null ? last : current;
    if (newest == null || newest.census.cluster().map().epoch() != cluster.map().epoch()) {
      return true;
    }
    return current == null
        && (hurried
            || (newest.isRested() && newest.isOutdated(state.appliedIndex(), cluster, ticket)));
  }

  private void finish(Pass pass) {
    List<String> logged =
        last == null ? List.of() : last.census.obstacles().stream().map(Obstacle::reason).toList();
    pass.census.obstacles().stream()
        .map(Obstacle::reason)
        .distinct()
        .filter(reason -> !logged.contains(reason))
        .forEach(reason -> LOG.warn("repair cannot proceed: {}", reason));
    pass.endedNanos = nanoClock.getAsLong();
    last = pass;
    current = null;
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
