package io.distfs.cli.command;

import io.distfs.cli.view.SpaceView;
import io.distfs.client.admin.AdminClient;
import io.distfs.client.admin.MaintenanceClient;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code distfs stat}: the filesystem's space and inodes. */
@Command(
    name = "stat",
    mixinStandardHelpOptions = true,
    description = "Show usable space (after replication) and inodes.")
final class StatCommand implements Callable<Integer> {
  @Mixin private ClusterOptions options = new ClusterOptions();

  @Override
  public Integer call() throws IOException {
    try (AdminClient client = options.client()) {
      SpaceView view =
          new SpaceView(
              client.statistics(),
              new MaintenanceClient(client).status().reclaimableBytes(),
              client.savings(),
              client.snapshotsDeleting());
      options.print(view::json, view::text);
      return ExitCodes.OK;
    }
  }
}
