package io.distfs.cli.command;

import io.distfs.cli.view.KeyView;
import io.distfs.client.admin.AccessClient;
import java.io.IOException;
import java.time.ZoneId;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code distfs keys}: the machines that the cluster knows. */
@Command(
    name = "keys",
    mixinStandardHelpOptions = true,
    description = {
      "List the keys of servers and clients.",
      "Run this on a server, as root or the server's user."
    },
    subcommands = KeysCommand.Remove.class)
final class KeysCommand implements Callable<Integer> {
  @Mixin private ClusterOptions options = new ClusterOptions();

  @Override
  public Integer call() throws IOException {
    try (AccessClient client = new AccessClient(options.servers())) {
      KeyView view = new KeyView(client.keys(), client.scopes(false), ZoneId.systemDefault());
      options.print(view::json, view::text);
      return ExitCodes.OK;
    }
  }

  /** {@code distfs keys remove}. */
  @Command(
      name = "remove",
      mixinStandardHelpOptions = true,
      description = {
        "Revoke a machine's key and close its connections.",
        "The machine needs a new token to return; on a server, run 'distfs-server join'."
      })
  static final class Remove implements Callable<Integer> {
    @Mixin private ClusterOptions options = new ClusterOptions();

    @Parameters(paramLabel = "NUMBER", description = "Key number from 'distfs keys'.")
    private int number;

    @Override
    public Integer call() throws IOException {
      try (AccessClient client = new AccessClient(options.servers())) {
        client.removeKey(number);
        options.print(() -> Map.of("removed", number), () -> "Key " + number + " is removed.\n");
        return ExitCodes.OK;
      }
    }
  }
}
