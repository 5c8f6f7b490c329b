package io.distfs.cli.command;

import io.distfs.cli.view.ClusterView;
import io.distfs.client.admin.AdminClient;
import io.distfs.client.admin.HealthClient;
import io.distfs.client.admin.MaintenanceClient;
import io.distfs.shared.error.FsException;
import io.distfs.shared.health.HealthCheck;
import io.distfs.shared.health.HealthReport;
import io.distfs.shared.health.Severity;
import io.distfs.shared.maintenance.Activity;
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
    try (AdminClient client = new AdminClient(options.servers())) {
      if (wait) {
        await(client);
      }
      ClusterState state = client.clusterState();
      ClusterView view = new ClusterView(state, activities(client, state));
      options.print(view::statusJson, () -> view.statusText(health(client)));
      return view.problems().isEmpty() ? ExitCodes.OK : ExitCodes.PROBLEMS;
    }
  }

  private static HealthReport health(AdminClient client) {
    try {
      return HealthClient.ask(client);
    } catch (FsException e) {
      return new HealthReport(
          List.of(
              new HealthCheck(
                  "UNKNOWN",
                  Severity.WARNING,
                  "the leader did not report its health checks (" + e.detail() + ")",
                  "run 'distfs health'")));
    }
  }

  private static List<Activity> activities(AdminClient client, ClusterState state) {
    if (state.reports().isEmpty()) {
      return List.of(); // no leader has responded, which the view reports
    }
    try {
      return new MaintenanceClient(client).status().activities();
    } catch (FsException e) {
      return List.of(
          new Activity(
              "leader",
              "the leader did not report its background work: " + e.detail(),
              0,
              -1,
              true));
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
