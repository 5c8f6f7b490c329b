package io.distfs.cli.command;

import io.distfs.cli.view.DrainEstimateView;
import io.distfs.client.admin.AdminClient;
import io.distfs.client.admin.MaintenanceClient;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.maintenance.Operation;
import io.distfs.shared.message.ServerRequest;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code distfs servers drain}: empties a server. */
@Command(
    name = "drain",
    mixinStandardHelpOptions = true,
    description = {
      "Move all blocks off a server, so that it can be removed.",
      "The server stores no new blocks, and keeps its vote until it is removed."
    })
final class DrainCommand implements Callable<Integer> {
  @Spec private CommandSpec command = CommandSpec.create();
  @Mixin private MaintenanceOptions maintenance = new MaintenanceOptions();
  @Mixin private ClusterOptions options = new ClusterOptions();

  @Parameters(
      index = "0",
      paramLabel = "N",
      description = "The server ID, as 'distfs servers' shows it.")
  private int server;

  @Option(
      names = "--dry-run",
      description = "Show the bytes and time that it would take, or why it is impossible.")
  private boolean dryRun;

  @Option(names = "--cancel", description = "End the drain: the server stores blocks again.")
  private boolean cancel;

  @Override
  public Integer call() throws IOException, InterruptedException {
    ServerId id = ServerId.typed(server);
    if (dryRun && cancel) {
      throw new ParameterException(
          command.commandLine(), "--dry-run and --cancel are mutually exclusive");
    }
    if (!dryRun && !cancel) {
      return maintenance.run(options, Operation.DRAIN, server);
    }
    try (AdminClient client = options.client()) {
      return dryRun ? estimate(client, id) : cancel(client, id);
    }
  }

  private int estimate(AdminClient client, ServerId id) throws InterruptedException {
    try {
      DrainEstimateView view =
          new DrainEstimateView(
              id, LeaderRetry.get(() -> new MaintenanceClient(client).estimateDrain(id)));
      options.print(view::json, view::text);
      return ExitCodes.OK;
    } catch (FsException e) {
      if (e.errno() != Errno.EBUSY) {
        throw e;
      }
      options.print(() -> Map.of("possible", false, "detail", e.detail()), () -> e.detail() + "\n");
      return ExitCodes.PROBLEMS;
    }
  }

  private int cancel(AdminClient client, ServerId id) throws InterruptedException {
    LeaderRetry.send(client, new ServerRequest.CancelDrain(id));
    options.print(
        () -> Map.of("cancelled", server),
        () -> "Server " + server + " is not draining, and stores new blocks.\n");
    return ExitCodes.OK;
  }
}
