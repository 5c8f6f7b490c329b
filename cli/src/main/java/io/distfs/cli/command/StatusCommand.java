package io.distfs.cli.command;

import io.distfs.cli.view.ClusterView;
import io.distfs.client.admin.AdminClient;
import io.distfs.client.admin.HealthClient;
import io.distfs.client.admin.MaintenanceClient;
import io.distfs.shared.error.FsException;
import io.distfs.shared.health.Health;
import io.distfs.shared.health.Observations;
import io.distfs.shared.maintenance.Activity;
import io.distfs.shared.maintenance.MaintenanceStatus;
import io.distfs.shared.message.ClusterState;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code distfs status}: is the cluster well? */
@Command(
    name = "status",
    mixinStandardHelpOptions = true,
    description = "Show the cluster's health; exit with status 1 if it is degraded.")
final class StatusCommand implements Callable<Integer> {
  /** A server that starts after a crash may read its disks for minutes. */
  private static final Duration WAIT_MAX = Duration.ofMinutes(10);

  private static final Duration PAUSE = Duration.ofMillis(200);

  @Mixin private ClusterOptions options = new ClusterOptions();

  @Option(
      names = "--wait",
      description =
          "Wait up to 10 minutes until it is safe to stop a server: all servers are healthy"
              + " and caught up, and no block is under-replicated.")
  private boolean wait;

  @Override
  public Integer call() throws IOException, InterruptedException {
    try (AdminClient client = options.client()) {
      if (wait) {
        await(client);
      }
      ClusterView view = view(client);
      options.print(view::statusJson, view::statusText);
      return view.problems().isEmpty() ? ExitCodes.OK : ExitCodes.PROBLEMS;
    }
  }

  private static ClusterView view(AdminClient client) {
    ClusterState state = client.clusterState();
    try {
      MaintenanceStatus work =
          state.hasLeader() ? new MaintenanceClient(client).status() : MaintenanceStatus.UNKNOWN;
      return new ClusterView(
          state, work.activities(), HealthClient.ask(client, state), work.storage());
    } catch (FsException e) {
      // What could not be checked must not pass for healthy.
      List<Activity> failure =
          List.of(
              new Activity(
                  "leader",
                  "the leader did not report its health and background work: " + e.detail(),
                  0,
                  -1,
                  true));
      return new ClusterView(state, failure, Health.evaluate(state, failure, Observations.NONE));
    }
  }

  private static void await(AdminClient client) throws InterruptedException {
    Progress progress = new Progress(System.nanoTime());
    while (!isWell(client, progress) && progress.age(System.nanoTime()).compareTo(WAIT_MAX) < 0) {
      Thread.sleep(PAUSE);
    }
  }

  private static boolean isWell(AdminClient client, Progress progress) {
    try {
      return progress.isComplete(client.clusterState(), System.nanoTime());
    } catch (FsException e) {
      return false; // whoever answered last may just be starting; at the end it is told
    }
  }
}
