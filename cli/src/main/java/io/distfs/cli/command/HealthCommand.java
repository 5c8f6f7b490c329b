package io.distfs.cli.command;

import io.distfs.client.admin.AdminClient;
import io.distfs.client.admin.HealthClient;
import io.distfs.shared.health.HealthReport;
import io.distfs.shared.health.Severity;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code distfs health}. */
@Command(
    name = "health",
    mixinStandardHelpOptions = true,
    description =
        "List what needs attention, with codes and remedies; exit with status 1 if anything does.")
final class HealthCommand implements Callable<Integer> {
  @Mixin private ClusterOptions options = new ClusterOptions();

  @Override
  public Integer call() throws IOException {
    try (AdminClient client = options.client()) {
      HealthReport report = HealthClient.ask(client);
      options.print(report::json, report::text);
      return report.status() == Severity.OK ? ExitCodes.OK : ExitCodes.PROBLEMS;
    }
  }
}
