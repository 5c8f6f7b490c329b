package io.distfs.cli.command;

import io.distfs.cli.view.ClusterView;
import io.distfs.client.admin.AccessClient;
import io.distfs.client.admin.AdminClient;
import io.distfs.client.admin.HealthClient;
import io.distfs.shared.message.MemberChange;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code distfs servers}: each server, its state and its space. */
@Command(
    name = "servers",
    mixinStandardHelpOptions = true,
    description = "List the servers with their state and space, including joining ones.",
    subcommands = {
      ServersCommand.Pair.class,
      DrainCommand.class,
      RemoveServerCommand.class,
      QuietCommand.class
    })
final class ServersCommand implements Callable<Integer> {
  @Mixin private ClusterOptions options = new ClusterOptions();

  @Override
  public Integer call() throws IOException {
    try (AdminClient client = options.client()) {
      ClusterView view = new ClusterView(HealthClient.summaryOrState(client));
      options.print(view::serversJson, view::serversText);
      return ExitCodes.OK;
    }
  }

  /** {@code distfs servers pair}. */
  @Command(
      name = "pair",
      mixinStandardHelpOptions = true,
      description = {
        "Form a two-server cluster without waiting for a third.",
        "Both servers are then needed for quorum."
      })
  static final class Pair implements Callable<Integer> {
    @Mixin private ClusterOptions options = new ClusterOptions();

    @Override
    public Integer call() throws IOException {
      try (AccessClient client = new AccessClient(options.servers())) {
        client.change(new MemberChange.Pair());
        options.print(
            () -> Map.of("pair", true),
            () -> "A two-server cluster is now allowed. Both servers are needed for quorum.\n");
        return ExitCodes.OK;
      }
    }
  }
}
