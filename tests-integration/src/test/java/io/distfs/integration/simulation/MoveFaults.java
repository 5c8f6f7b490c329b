package io.distfs.integration.simulation;

import io.distfs.rules.row.BlockRow;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.maintenance.JobProgress;
import io.distfs.shared.message.ServerRequest;
import io.distfs.shared.store.StoreRequest;
import io.distfs.shared.transport.NotLeaderException;
import java.time.Duration;
import java.util.function.Consumer;

/** The faults that are aimed at moves between classes. Each blocks its caller until it is over. */
record MoveFaults(Cluster cluster, Commands commands) {
  private static final Duration UNTIL_WRITTEN = Duration.ofSeconds(1);
  private static final Duration UNTIL_SWEPT = Duration.ofSeconds(5);
  private static final Duration UNTIL_COMMITTED = Duration.ofMillis(200);

  void run(Step step, Consumer<Step> others) {
    switch (step.action()) {
      case CRASH_IN_MOVE -> CrashPoint.await(cluster, step).ifPresent(others);
      case STORE_OUTAGE -> cutStoreOff(step);
      case GARBLE_MOVES -> garble(step);
      case SWEEP_IN_MOVE -> sweep(step);
      default -> throw new IllegalArgumentException(step.toString());
    }
  }

  private void cutStoreOff(Step step) {
    Errno error = step.detail() % 3 == 0 ? Errno.EACCES : Errno.EHOSTDOWN;
    try (var _ = cluster.troubles.begin(step.action(), new Host("store"))) {
      cluster.coverage.add(step.action());
      cluster.network.bucket.outages.add(error);
      Cluster.sleep(Duration.ofMillis(step.target()));
      cluster.network.bucket.outages.remove(error);
    }
  }

  /** Excuses no error: the old form must stay. */
  private void garble(Step step) {
    cluster.coverage.add(step.action());
    cluster.servers.forEach(server -> server.disks.garblesShards = true);
    cluster.network.bucket.garbles = true;
    Cluster.sleep(UNTIL_WRITTEN.plusMillis(step.target()));
    cluster.servers.forEach(server -> server.disks.garblesShards = false);
    cluster.network.bucket.garbles = false;
  }

  /** All look for leftovers while a new form is written and not yet committed. */
  private void sweep(Step step) {
    SimulatedServer leader = cluster.leader();
    if (leader == null) {
      return;
    }
    cluster.coverage.add(step.action());
    Delay delay = Delay.ofMoves();
    leader.host.delays.add(delay);
    Cluster.sleep(UNTIL_WRITTEN);
    leader.host.delays.remove(delay);
    try {
      commands.change(
          new ServerRequest.Quiet(leader.id, 1)); // a new epoch starts the servers' audits
      JobProgress _ =
          commands.poll(
              new StoreRequest.Numbered(
                  step.atMillis(), new StoreRequest.Scrub(ClassChanges.STORE.id(), false)));
    } catch (FsException | NotLeaderException e) {
      RunLog.note(() -> "another fault has prevented the sweep: " + e);
    }
    Cluster.sleep(UNTIL_SWEPT);
    delay.release();
    Cluster.sleep(UNTIL_COMMITTED);
    if (cluster.scenario.steps().stream()
        .noneMatch(any -> any.action().kind == Action.Kind.DISK_FAULT)) {
      cluster
          .witness
          .facts()
          .rowsAfter(new BlockId(0), Integer.MAX_VALUE)
          .forEach(this::requireReplicas);
    }
  }

  /** Repair would soon hide the loss of one. */
  private void requireReplicas(BlockRow row) {
    for (SimulatedServer server : cluster.members()) {
      if (!server.isStruck
          && row.isIntactOn(server.id)
          && commands.denies(server, row.block())
          && row.equals(cluster.witness.facts().row(row.block()))) {
        throw new Violation(
            Violation.Invariant.DURABILITY, server + " has deleted its replica of " + row);
      }
    }
  }
}
