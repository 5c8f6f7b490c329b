package io.distfs.integration.simulation;

import io.distfs.shared.error.FsException;
import io.distfs.shared.message.ServerRequest;
import io.distfs.shared.transport.NotLeaderException;
import java.time.Duration;
import java.util.function.Consumer;

/** The faults that are aimed at moves between classes. Each blocks its caller until it is over. */
record MoveFaults(Cluster cluster, Commands commands) {
  private static final Duration UNTIL_WRITTEN = Duration.ofSeconds(1);
  private static final Duration UNTIL_SWEPT = Duration.ofSeconds(5);

  void run(Step step, Consumer<Step> others) {
    switch (step.action()) {
      case CRASH_IN_MOVE -> CrashPoint.await(cluster, step).ifPresent(others);
      case GARBLE_MOVES -> garble(step);
      case SWEEP_IN_MOVE -> sweep(step);
      default -> throw new IllegalArgumentException(step.toString());
    }
  }

  /** Excuses no error: the old form must stay. */
  private void garble(Step step) {
    cluster.coverage.add(step.action());
    cluster.servers.forEach(server -> server.disks.garblesShards = true);
    Cluster.sleep(UNTIL_WRITTEN.plusMillis(step.target()));
    cluster.servers.forEach(server -> server.disks.garblesShards = false);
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
    } catch (FsException | NotLeaderException e) {
      RunLog.note(() -> "another fault has prevented the sweep: " + e);
    }
    Cluster.sleep(UNTIL_SWEPT);
    delay.release();
  }
}
