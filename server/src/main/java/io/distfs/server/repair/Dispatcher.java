package io.distfs.server.repair;

import io.distfs.rules.row.BlockRow;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.BlockCopy;
import io.distfs.shared.message.HealingChange;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.runtime.Futures;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out the actions of the backlog. Each response admits the next order, so disks and links
 * set the pace. Confined to the repair thread.
 *
 * <pre>
 *   backlog --> ordered --> confirmed by every target --> committed --> planned again
 *      ^           |                                          |
 *      +-- failed: another target, else backoff &lt;-- skipped --+
 * </pre>
 *
 * <p>A crash at any point leaves at most a stray replica, which its server reports.
 */
final class Dispatcher {
  /** Blocks of one priority passed over in one step because their targets are busy. */
  private static final int BUSY_MAX = 16;

  private static final Logger LOG = LoggerFactory.getLogger(Dispatcher.class);

  private final RepairPorts ports;
  private final Backlog backlog;
  private final Retries retries;
  private final SpaceLedger ledger;
  private final Orders orders = new Orders();
  private final RateLimit rebalanceLimit;
  private final Speed speed = new Speed();

  // Filled by the threads that receive responses; bounded by the orders in flight.
  private final Queue<Flight> confirmed = new ConcurrentLinkedQueue<>();
  private final Queue<Ended> ended = new ConcurrentLinkedQueue<>();

  private long rebalancedBytes;
  private int rotation;

  /** An action in flight. */
  private record Flight(Action action, Hints hints, long begunNanos) {}

  /** A flight whose entry was applied, or that failed with an error. */
  private record Ended(Flight flight, @Nullable Throwable error) {}

  Dispatcher(RepairPorts ports, Backlog backlog, Retries retries, SpaceLedger ledger) {
    this.ports = ports;
    this.backlog = backlog;
    this.retries = retries;
    this.ledger = ledger;
    this.rebalanceLimit = new RateLimit(ports.rebalanceBytesPerSecond(), ports.nanoClock());
  }

  /**
   * Queues a block if there is an action for it. Ignored during an order, whose target holds a
   * stray until the commit.
   */
  boolean enqueue(BlockId block, Hints hints, RepairSnapshot state, Topology cluster) {
    Action action = plan(block, hints, state, cluster);
    return action != null && backlog.add(action.priority(), block, hints);
  }

  private @Nullable Action plan(
      BlockId block, Hints hints, RepairSnapshot state, Topology cluster) {
    BlockRow row = orders.has(block) ? null : state.row(block);
    return row == null ? null : RepairPlanner.plan(row, cluster, hints);
  }

  /** Sends orders, the most urgent first, until the targets are busy. */
  void dispatch(RepairSnapshot state, Topology reported, boolean unthrottled) {
    Topology cluster = ledger.update(reported);
    for (Priority priority : Priority.values()) {
      int busy = 0;
      while (busy < BUSY_MAX
          && (!Priority.REBALANCING.contains(priority) || rebalanceLimit.admits())) {
        Map.Entry<BlockId, Hints> next = backlog.poll(priority);
        if (next == null) {
          break;
        }
        Action action = plan(next.getKey(), next.getValue(), state, cluster);
        if (action != null && orders.admits(action, cluster)) {

          begin(
              new Flight(action, next.getValue(), ports.nanoClock().getAsLong()),
              state,
              cluster,
              unthrottled);
          cluster = ledger.update(cluster);
        } else if (action != null) {
          backlog.add(priority, next.getKey(), next.getValue());
          busy++;
        }
      }
    }
  }

  private void begin(Flight flight, RepairSnapshot state, Topology cluster, boolean unthrottled) {
    Action action = flight.action();
    BlockInfo sources = withSources(action, cluster);
    boolean urgent = unthrottled || action.priority() == Priority.LAST_REPLICA;
    List<CompletableFuture<Void>> responses = new ArrayList<>();
    for (ServerId target : action.targets()) {
      // From the row's snapshot: a deletion queued later raises the version. None is pending for a
      // listed replica.
      long deletions = action.added().contains(target) ? state.newestReclaim(target) : 0;
      responses.add(ports.copies().order(target, new BlockCopy(sources, deletions, urgent)));
    }
    if (Priority.REBALANCING.contains(action.priority())) {
      rebalanceLimit.spend(action.bytes());
    }
    orders.begin(action);
    ledger.begin(action);
    var _ =
        CompletableFuture.allOf(responses.toArray(CompletableFuture[]::new))
            .whenComplete(
                (_, error) -> {
                  if (error == null) {
                    confirmed.add(flight);
                  } else {
                    ended.add(new Ended(flight, error));
                  }
                  ports.wake().run();
                });
  }

  /**
   * Intact replicas take turns at the front. Bad ones follow, since parts of them may be intact.
   */
  private BlockInfo withSources(Action action, Topology cluster) {
    BlockInfo info = action.row().info();
    if (info.location().isMoved()) {
      return info; // without servers, the order is to verify it
    }
    List<ServerId> sources =
        new ArrayList<>(
            cluster.servers(node -> node.isAvailable() && action.row().isIntactOn(node.id())));
    Collections.rotate(sources, rotation++);
    sources.addAll(
        cluster.servers(node -> node.isAvailable() && action.row().bad().contains(node.id())));
    return info.withServers(sources.isEmpty() ? action.targets() : sources, info.replicasWanted());
  }

  /** Proposes the row changes of all actions that their targets have confirmed. */
  void commit() {
    while (!confirmed.isEmpty()) {
      propose(
          Stream.generate(confirmed::poll)
              .limit(HealingChange.UpdateReplicas.ROWS_MAX)
              .takeWhile(Objects::nonNull)
              .toList());
    }
  }

  private void propose(List<Flight> flights) {
    Mutation command =
        new Mutation.Heal(
            new HealingChange.UpdateReplicas(
                flights.stream().map(Flight::action).map(Action::update).toList()));
    var _ =
        ports
            .log()
            .apply(command)
            .whenComplete(
                (_, error) -> {
                  flights.forEach(flight -> ended.add(new Ended(flight, error)));
                  ports.wake().run();
                });
  }

  /**
   * The number of actions that have ended. A snapshot taken after this call includes their entries.
   */
  int endedCount() {
    return ended.size();
  }

  /** Closes that many ended actions, and queues the next action for their blocks. */
  void settle(int count, RepairSnapshot state, Topology cluster) {
    for (int i = 0; i < count; i++) {
      Ended next = ended.remove();
      Action action = next.flight().action();
      orders.end(action);
      ledger.end(action);
      BlockRow row = state.row(action.block());
      if (action.row().equals(row)) {
        failed(next, state, ledger.update(cluster));
        continue;
      }
      if (next.error() == null
          && row != null
          && action.targets().stream().allMatch(row::isIntactOn)) {
        ledger.committed(action, state);
        speed.copied(action.bytes(), next.flight().begunNanos(), ports.nanoClock().getAsLong());
        rebalancedBytes += Priority.REBALANCING.contains(action.priority()) ? action.bytes() : 0;
      }
      retries.forget(action.block());
      enqueue(action.block(), Hints.NONE, state, ledger.update(cluster));
    }
  }

  private void failed(Ended end, RepairSnapshot state, Topology cluster) {
    Action action = end.flight().action();
    String cause =
        "block "
            + action.block()
            + " on "
            + Obstacle.names(action.targets())
            + ": "
            + describe(end.error());
    LOG.debug("repair failed: {}", cause);
    if (!enqueue(
        action.block(), end.flight().hints().withFailed(action.targets()), state, cluster)) {
      retries.failed(action, cause, ports.nanoClock().getAsLong());
    }
  }

  private static String describe(@Nullable Throwable error) {
    if (error == null) {
      return "the cluster changed before the commit";
    }
    Throwable cause = Futures.cause(error);
    return cause instanceof FsException known ? known.detail() : cause.toString();
  }

  int inFlight() {
    return orders.size();
  }

  /** Bytes moved so far to even out fill levels or to separate failure domains. */
  long rebalancedBytes() {
    return rebalancedBytes;
  }

  Speed speed() {
    return speed;
  }
}
