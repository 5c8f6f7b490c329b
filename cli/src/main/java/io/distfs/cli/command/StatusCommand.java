package io.distfs.cli.command;

import io.distfs.cli.view.ClusterView;
import io.distfs.client.admin.AdminClient;
import io.distfs.client.admin.HealthClient;
import io.distfs.shared.health.ClusterSummary;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code distfs status}: is the cluster well? */
@Command(
    name = "status",
    mixinStandardHelpOptions = true,
    description = "Show the cluster's health; exit with status 1 if it is degraded.")
final class StatusCommand implements Callable<Integer> {
  private static final Duration PAUSE = Duration.ofMillis(200);

  @Mixin private ClusterOptions options = new ClusterOptions();

  @Option(
      names = "--wait",
      description =
          "Wait up to 10 minutes until it is safe to stop a server: all servers are healthy"
              + " and caught up, and no block is under-replicated.")
  private boolean wait;

  @Override
  public Integer call() throws IOException {
    try (AdminClient client = options.client()) {
      return wait ? await(client) : print(HealthClient.summaryOrState(client));
    }
  }

  private int await(AdminClient client) {
    StatusWatch.Outcome outcome =
        new StatusWatch(
                () -> HealthClient.summary(client),
                System::nanoTime,
                () -> LockSupport.parkNanos(PAUSE.toNanos()))
            .await();
    int status = print(outcome.summary());
    if (outcome.isSafe()) {
      return status;
    }
    options.tell(
        "distfs: it is still not safe to stop a server after %d minutes"
            .formatted(StatusWatch.WAIT_MAX.toMinutes()));
    return ExitCodes.PROBLEMS;
  }

  private int print(ClusterSummary summary) {
    ClusterView view = new ClusterView(summary);
    options.print(view::statusJson, view::statusText);
    return view.problems().isEmpty() ? ExitCodes.OK : ExitCodes.PROBLEMS;
  }
}
