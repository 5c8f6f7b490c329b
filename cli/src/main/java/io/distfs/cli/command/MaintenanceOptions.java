package io.distfs.cli.command;

import io.distfs.cli.view.JobView;
import io.distfs.client.admin.AdminClient;
import io.distfs.client.admin.MaintenanceClient;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.config.TimeSpan;
import io.distfs.shared.maintenance.JobProgress;
import io.distfs.shared.maintenance.JobRequest;
import io.distfs.shared.maintenance.Operation;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** What all maintenance commands share: starting a job, waiting for it, and printing its result. */
final class MaintenanceOptions {
  private static final Duration POLL_PAUSE = Duration.ofMillis(400);

  @Spec(Spec.Target.MIXEE)
  private CommandSpec command = CommandSpec.create();

  @Option(
      names = "--wait",
      description =
          "Wait until the work is done, showing progress. Exit with status 1 if it cannot finish.")
  private boolean wait;

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      description =
          "Wait at most this long, such as 5m, then exit with status 1; the work goes on. Implies --wait.")
  void timeout(String text) {
    Duration parsed = TimeSpan.parse(text);
    if (parsed == null || !parsed.isPositive()) {
      throw new ParameterException(
          command.commandLine(),
          "Invalid --timeout '" + text + "': want a time such as 30s, 5m or 2h");
    }
    timeout = parsed;
  }

  private @Nullable Duration timeout;

  /** Runs a job on the cluster that the options select, and returns the exit status. */
  int run(ClusterOptions options, Operation operation, long target) throws IOException {
    return run(options, options.servers(), operation, target);
  }

  /** Runs a job on the cluster of these servers, and returns the exit status. */
  int run(ClusterOptions options, List<HostPort> servers, Operation operation, long target)
      throws IOException {
    JobRequest request = new JobRequest(operation, ThreadLocalRandom.current().nextLong(), target);
    return run(options, servers, operation, client -> client.poll(request));
  }

  /** Runs a job that the first call of {@code poll} starts, and returns the exit status. */
  int run(
      ClusterOptions options,
      List<HostPort> servers,
      Operation operation,
      Function<MaintenanceClient, JobProgress> poll)
      throws IOException {
    try (AdminClient admin = options.client(servers)) {
      JobWatch watch = watch(options, new MaintenanceClient(admin), poll);
      JobProgress progress = wait || timeout != null ? watch.await(timeout) : watch.start();
      JobView view = new JobView(operation, progress);
      options.print(view::json, view::text);
      return progress.state() == JobProgress.State.FAILED ? ExitCodes.PROBLEMS : ExitCodes.OK;
    }
  }

  static JobWatch watch(
      ClusterOptions options,
      MaintenanceClient client,
      Function<MaintenanceClient, JobProgress> poll) {
    return new JobWatch(
        () -> poll.apply(client),
        client::hasAdminSocket,
        System::nanoTime,
        () -> LockSupport.parkNanos(POLL_PAUSE.toNanos()),
        options::tell);
  }
}
