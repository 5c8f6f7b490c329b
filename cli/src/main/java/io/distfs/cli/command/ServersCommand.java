package io.distfs.cli.command;

import io.distfs.cli.view.ClusterView;
import io.distfs.client.admin.AccessClient;
import io.distfs.client.admin.AdminClient;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.MemberChange;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code distfs servers}: each server, its state and its space. */
@Command(
    name = "servers",
    mixinStandardHelpOptions = true,
    description = "List the servers with their state and space, including joining ones.",
    subcommands = {ServersCommand.Pair.class, ServersCommand.Remove.class})
final class ServersCommand implements Callable<Integer> {
  @Mixin private ClusterOptions options = new ClusterOptions();

  @Override
  public Integer call() throws IOException {
    try (AdminClient client = new AdminClient(options.servers())) {
      ClusterView view = new ClusterView(client.clusterState());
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

  /** {@code distfs servers remove}. */
  @Command(
      name = "remove",
      mixinStandardHelpOptions = true,
      description = {
        "Cancel the join of a server that never started.",
        "To replace a member, use 'distfs-server join --replace N'."
      })
  static final class Remove implements Callable<Integer> {
    @Mixin private ClusterOptions options = new ClusterOptions();

    @Parameters(paramLabel = "N", description = "Server ID from 'distfs servers'.")
    private int server;

    @Override
    public Integer call() throws IOException {
      try (AccessClient client = new AccessClient(options.servers())) {
        client.change(new MemberChange.Remove(ServerId.typed(server)));
        options.print(
            () -> Map.of("removed", server),
            () -> "The join of server " + server + " is cancelled.\n");
        return ExitCodes.OK;
      }
    }
  }
}
