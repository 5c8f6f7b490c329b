package io.distfs.cli.command;

import io.distfs.cli.view.EventTable;
import io.distfs.client.admin.AdminClient;
import io.distfs.client.admin.HealthClient;
import io.distfs.shared.health.ClusterEvent;
import java.io.IOException;
import java.time.ZoneId;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code distfs events}. */
@Command(
    name = "events",
    mixinStandardHelpOptions = true,
    description =
        "List past elections, changes of servers, and health checks raised and cleared, oldest first.")
final class EventsCommand implements Callable<Integer> {
  @Mixin private ClusterOptions options = new ClusterOptions();
  @Spec private CommandSpec command = CommandSpec.create();

  @Option(
      names = "--last",
      paramLabel = "N",
      description = "Only the newest N of the " + ClusterEvent.EVENTS_MAX + " that are kept.")
  private int last = ClusterEvent.EVENTS_MAX;

  @Override
  public Integer call() throws IOException {
    if (last < 1) {
      throw new ParameterException(
          command.commandLine(), "--last is " + last + ", want at least 1");
    }
    try (AdminClient client = options.client()) {
      List<ClusterEvent> all = HealthClient.events(client);
      EventTable table =
          new EventTable(
              all.subList(Math.max(0, all.size() - last), all.size()), ZoneId.systemDefault());
      options.print(table::json, table::text);
      return ExitCodes.OK;
    }
  }
}
