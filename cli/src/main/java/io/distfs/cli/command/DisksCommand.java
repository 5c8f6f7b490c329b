package io.distfs.cli.command;

import io.distfs.cli.view.DiskTable;
import io.distfs.cli.view.JobView;
import io.distfs.client.admin.AdminClient;
import io.distfs.client.admin.MaintenanceClient;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.inspect.DiskSurvey;
import io.distfs.shared.maintenance.DiskRequest;
import io.distfs.shared.maintenance.JobProgress;
import io.distfs.shared.maintenance.Operation;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code distfs disks} and its subcommands. */
@Command(
    name = "disks",
    mixinStandardHelpOptions = true,
    description = "List the disks of all servers with their state and space.",
    subcommands = {DisksCommand.Drain.class, DisksCommand.Forget.class})
final class DisksCommand implements Callable<Integer> {
  @Mixin private ClusterOptions options = new ClusterOptions();

  @Override
  public Integer call() throws IOException {
    try (AdminClient client = options.client()) {
      DiskSurvey survey = new MaintenanceClient(client).disks();
      options.print(survey::json, new DiskTable(survey)::text);
      survey
          .unknown()
          .forEach(
              (server, why) ->
                  options.tell("The disks of server " + server + " are unknown: " + why));
      return ExitCodes.OK;
    }
  }

  /** The arguments that name a disk. */
  static final class Target {
    @Parameters(
        index = "0",
        paramLabel = "N",
        description = "The server ID, as 'distfs disks' shows it.")
    private int server;

    @Parameters(index = "1", paramLabel = "PATH", description = "The disk's path on that server.")
    private Path path = Path.of("");

    DiskRequest request(DiskRequest.Action action) {
      return new DiskRequest(action, ServerId.typed(server), path.normalize().toString());
    }

    /** Sends a request that ends at once, and returns the exit status. */
    int send(DiskRequest.Action action, ClusterOptions options)
        throws IOException, InterruptedException {
      DiskRequest request = request(action);
      try (AdminClient client = options.client()) {
        JobProgress result =
            LeaderRetry.get(() -> new MaintenanceClient(client).changeDisk(request));
        options.print(new JobView(Operation.DRAIN, result)::json, () -> result.detail() + "\n");
        return result.state() == JobProgress.State.DONE ? ExitCodes.OK : ExitCodes.PROBLEMS;
      }
    }
  }

  @Command(
      name = "drain",
      mixinStandardHelpOptions = true,
      description = "Move all blocks of a disk to the other disks of its server.")
  static final class Drain implements Callable<Integer> {
    @Mixin private Target disk = new Target();
    @Mixin private MaintenanceOptions maintenance = new MaintenanceOptions();
    @Mixin private ClusterOptions options = new ClusterOptions();

    @Option(names = "--cancel", description = "End the drain: the disk stores blocks again.")
    private boolean cancel;

    private boolean started;

    @Override
    public Integer call() throws IOException, InterruptedException {
      return cancel
          ? disk.send(DiskRequest.Action.CANCEL_DRAIN, options)
          : maintenance.run(options, options.servers(), Operation.DRAIN, this::poll);
    }

    /** Only the first request starts the drain, or waiting would undo a cancellation. */
    private JobProgress poll(MaintenanceClient client) {
      JobProgress progress =
          client.changeDisk(
              disk.request(started ? DiskRequest.Action.POLL_DRAIN : DiskRequest.Action.DRAIN));
      started = true;
      return progress;
    }
  }

  @Command(
      name = "forget",
      mixinStandardHelpOptions = true,
      description = {
        "Stop using a disk that is drained, missing or hung.",
        "Deletes no block. An empty disk at that path is then taken as a new one."
      })
  static final class Forget implements Callable<Integer> {
    @Mixin private Target disk = new Target();
    @Mixin private ClusterOptions options = new ClusterOptions();

    @Override
    public Integer call() throws IOException, InterruptedException {
      return disk.send(DiskRequest.Action.FORGET, options);
    }
  }
}
