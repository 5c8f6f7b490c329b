package io.distfs.server.repair;

import io.distfs.rules.row.BlockRow;
import io.distfs.rules.row.ServerStates;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.LostCopies;
import io.distfs.shared.message.RepairStatus;
import io.distfs.shared.message.ServerReport;
import io.distfs.shared.ring.Ring;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Repair during one term as leader; the next leader starts from the rows alone. {@link #step} is
 * confined to the repair thread, all else is thread-safe.
 */
final class RepairLoop {
  private static final int STRAY_REPORTS_MAX = 32;

  private final RepairPorts ports;
  private final Backlog backlog = new Backlog();
  private final Retries retries = new Retries();
  private final SpaceLedger ledger = new SpaceLedger();
  private final RepairScan scan;
  private final Dispatcher dispatcher;
  private final Queue<LostCopies> strays = new ArrayBlockingQueue<>(STRAY_REPORTS_MAX);

  /** Counts the reasons to scan again. A census knows how many it covers. */
  private final AtomicLong tickets = new AtomicLong();

  private final Queue<BlockId> changed = new ArrayBlockingQueue<>(TableTally.WATCHED_MAX);

  /** The calls of {@link #noteChanged}, and how many of them the published census covers. */
  private final AtomicLong changes = new AtomicLong();

  private volatile long changesCounted;
  private final AtomicBoolean commanded = new AtomicBoolean();
  private final AtomicBoolean rebalanceRequested = new AtomicBoolean();
  private long commandTicket;

  private boolean unthrottled;
  private volatile @Nullable RepairProgress progress;

  RepairLoop(RepairPorts ports) {
    this.ports = ports;
    this.scan = new RepairScan(ports, backlog, retries);
    this.dispatcher = new Dispatcher(ports, backlog, retries, ledger);
  }

  /** The state after the last step; null before the first, or if that saw another map. */
  @Nullable RepairProgress progress(long epoch) {
    RepairProgress last = progress;
    return last != null && last.cluster().map().epoch() == epoch ? last : null;
  }

  /** Whether nothing has asked for a scan since this census began. */
  boolean isCurrent(Census census) {
    return census.ticket() == tickets.get();
  }

  /**
   * The shortage of replicas; null while it is unknown. "None" is said only when that was checked.
   */
  @Nullable RepairStatus status(long epoch) {
    boolean isCounted = changesCounted == changes.get(); // before the census that it refers to
    RepairProgress now = progress(epoch);
    Census census = now == null ? null : now.census();
    if (now == null || census == null) {
      return null;
    }
    RepairStatus status = census.status(now.bytesPerSecond());
    return !status.isWhole()
            || (isCounted && isCurrent(census) && !now.cluster().any(Node::isTakingInventory))
        ? status
        : null;
  }

  /** This row has changed in a way that may need an action. */
  void noteChanged(BlockId block) {
    if (!changed.offer(block)) {
      requestScan();
    }
    changes.incrementAndGet();
  }

  /** Unknown rows have changed in a way that may need an action. */
  void requestScan() {
    tickets.incrementAndGet();
  }

  /**
   * Scans at once, retries what has failed, and works unthrottled until nothing is left to do.
   *
   * @param rebalance whether to even out fill levels that are too close to start that by themselves
   * @return a ticket; a census with this or a higher one began after the call
   */
  long expedite(boolean rebalance) {
    if (rebalance) {
      rebalanceRequested.set(true);
    }
    commanded.set(true);
    long ticket = tickets.incrementAndGet();
    ports.wake().run();
    return ticket;
  }

  /** Takes a server's report of stray replicas; false if too many are waiting. */
  boolean offerStrays(LostCopies report) {
    return strays.offer(report);
  }

  void step() {
    dispatcher.commit();
    // All before the snapshot, which must include whatever they tell of.
    long ticket = tickets.get();
    long changesTaken = changes.get();
    int changedCount = changed.size();
    int ended = dispatcher.endedCount();
    List<ClusterState.Member> reports = ports.reports().get();
    try (RepairSnapshot state = ports.state().get()) {
      Topology cluster = topology(state, reports);
      dispatcher.settle(ended, state, cluster);
      cluster = ledger.update(cluster);
      restartIfDue(cluster);
      takeStrays(state, cluster);
      takeChanged(changedCount, state, cluster);
      boolean more = scan.step(state, cluster, ticket);
      dispatcher.dispatch(state, cluster, unthrottled);
      publish(ledger.update(cluster));
      if (scan.hasCountedWatched()) {
        changesCounted = changesTaken;
      }
      if (more) {
        ports.wake().run();
      }
    }
  }

  private Topology topology(RepairSnapshot state, List<ClusterState.Member> members) {
    ClusterMap map = state.map();
    ServerStates states = state.states();
    Map<ServerId, ServerReport> reports = new HashMap<>();
    for (ClusterState.Member member : members) {
      if (member.alive() && !member.report().opening()) {
        reports.put(member.report().server(), member.report());
      }
    }
    List<Node> nodes =
        map.servers().stream()
            .map(info -> ledger.node(info, states.of(info.id()), reports.get(info.id())))
            .toList();
    RepairProgress sameMap = progress(map.epoch());
    Ring ring = sameMap == null ? Ring.of(map) : sameMap.cluster().ring();

    Topology normal = new Topology(map, ring, nodes, Topology.Mode.NORMAL);
    return needsBalancing(normal)
        ? new Topology(map, ring, nodes, Topology.Mode.BALANCING)
        : normal;
  }

  private boolean needsBalancing(Topology cluster) {
    RepairProgress last = progress;
    boolean begun =
        rebalanceRequested.getAndSet(false)
            || (last != null && last.cluster().mode() == Topology.Mode.BALANCING);
    // Fill levels are estimates while bytes are pending, so those neither start nor end it.
    return cluster.isSettled()
        ? cluster.spreadPercent() > (begun ? Topology.SPREAD_STOP : Topology.SPREAD_START)
        : begun;
  }

  /** After a command, or when a server has come or gone, what failed before may succeed. */
  private void restartIfDue(Topology cluster) {
    RepairProgress last = progress;
    boolean command = commanded.getAndSet(false);
    if (command) {
      unthrottled = true;
      commandTicket = tickets.get();
    }
    if (command || (last != null && !cluster.hasSameServersAs(last.cluster()))) {
      retries.clear();
      scan.hurry();
    }
  }

  private void takeStrays(RepairSnapshot state, Topology cluster) {
    while (!strays.isEmpty()
        && backlog.isLow(Priority.SURPLUS)
        && backlog.isLow(Priority.SALVAGE)) {
      LostCopies report = strays.remove();
      report
          .blocks()
          .forEach(
              block -> dispatcher.enqueue(block, Hints.strayOn(report.server()), state, cluster));
    }
  }

  private void takeChanged(int count, RepairSnapshot state, Topology cluster) {
    for (int i = 0; i < count; i++) {
      BlockRow row = state.row(changed.element());
      if (row != null) {
        // The parent's row counts a shard's shortage.
        if (!scan.watch(row.block()) || !scan.watch(Orders.parentOf(row))) {
          requestScan();
        }
        dispatcher.enqueue(row.block(), Hints.NONE, state, cluster);
      }
      changed.remove();
    }
  }

  int watchedBlocks() {
    return scan.watchedCount();
  }

  private void publish(Topology cluster) {
    Census last = scan.census();
    Census census =
        last != null && last.cluster().map().epoch() == cluster.map().epoch() ? last : null;
    if (census != null
        && census.ticket() >= commandTicket
        && !census.hasPending()
        && cluster.isSettled()) {
      unthrottled = false;
    }
    Speed speed = dispatcher.speed();
    progress =
        new RepairProgress(
            cluster,
            census,
            dispatcher.rebalancedBytes(),
            speed.bytesPerSecond(ports.nanoClock().getAsLong()),
            speed.lastBytesPerSecond());
  }

  /** The number of blocks that are queued, backing off or in flight. For the repair thread. */
  int trackedBlocks() {
    return backlog.size() + retries.size() + dispatcher.inFlight();
  }
}
