package io.distfs.cli.command;

import io.distfs.cli.view.SessionTables;
import io.distfs.client.admin.AdminClient;
import io.distfs.client.admin.InspectClient;
import io.distfs.shared.inspect.SessionInfo;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code distfs mounts}. */
@Command(
    name = "mounts",
    mixinStandardHelpOptions = true,
    description = "List the sessions of all mounts and other clients.",
    subcommands = EvictCommand.class)
final class MountsCommand implements Callable<Integer> {
  @Mixin private ClusterOptions options = new ClusterOptions();

  /** Those given before a subcommand's name. */
  ClusterOptions options() {
    return options;
  }

  @Override
  public Integer call() throws IOException {
    try (AdminClient admin = options.client()) {
      List<SessionInfo> sessions = new InspectClient(admin).inspector().mountsWithModes();
      options.print(
          () -> sessions.stream().map(SessionInfo::json).toList(),
          () -> SessionTables.mounts(sessions));
      return ExitCodes.OK;
    }
  }
}
