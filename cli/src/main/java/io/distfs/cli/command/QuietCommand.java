package io.distfs.cli.command;

import io.distfs.client.admin.AdminClient;
import io.distfs.shared.config.TimeSpan;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.ServerRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code distfs servers quiet}: a maintenance window for one server. */
@Command(
    name = "quiet",
    mixinStandardHelpOptions = true,
    description = {
      "Suspend healing for a server during maintenance.",
      "Its replicas are not replaced in this time, however long it is down."
    })
final class QuietCommand implements Callable<Integer> {
  private static final Duration TIME_MAX = Duration.ofSeconds(ServerRequest.Quiet.SECONDS_MAX);

  @Spec private CommandSpec command = CommandSpec.create();
  @Mixin private ClusterOptions options = new ClusterOptions();

  @Parameters(
      index = "0",
      paramLabel = "N",
      description = "The server ID, as 'distfs servers' shows it.")
  private int server;

  @Parameters(
      index = "1",
      paramLabel = "TIME",
      description = "How long from now, such as 2h, at most 30d; 0 ends it.")
  private String time = "";

  @Override
  public Integer call() throws IOException, InterruptedException {
    Duration span = TimeSpan.parse(time);
    if (span == null || span.isNegative() || span.compareTo(TIME_MAX) > 0) {
      throw new ParameterException(
          command.commandLine(),
          "Invalid TIME '%s': want a time such as 30m or 2h, at most %s, or 0"
              .formatted(time, TimeSpan.text(TIME_MAX)));
    }
    long seconds = span.plusSeconds(1).minusNanos(1).toSeconds(); // rounded up: 0 means the end
    try (AdminClient client = options.client()) {
      LeaderRetry.send(client, new ServerRequest.Quiet(ServerId.typed(server), seconds));
    }
    options.print(
        () -> Map.of("quietSeconds", seconds),
        () ->
            "Healing for server "
                + server
                + (seconds == 0
                    ? " is resumed.\n"
                    : " is suspended for " + TimeSpan.text(span) + ".\n"));
    return ExitCodes.OK;
  }
}
