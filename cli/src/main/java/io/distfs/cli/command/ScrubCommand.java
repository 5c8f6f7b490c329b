package io.distfs.cli.command;

import io.distfs.shared.maintenance.Operation;
import java.io.IOException;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code distfs scrub}: verifies every replica now. */
@Command(
    name = "scrub",
    mixinStandardHelpOptions = true,
    description = {
      "Read every replica from disk now, and restore the damaged ones.",
      "Servers also do this by themselves, once every scrub-period. Run it as root on the host of a server."
    })
final class ScrubCommand implements Callable<Integer> {
  @Mixin private ClusterOptions options = new ClusterOptions();
  @Mixin private MaintenanceOptions maintenance = new MaintenanceOptions();
  @Spec private CommandSpec command = CommandSpec.create();

  @Option(names = "--server", paramLabel = "N", description = "Scrub only the server with this ID.")
  private @Nullable Integer server;

  @Override
  public Integer call() throws IOException {
    if (server != null && server < 1) {
      throw new ParameterException(
          command.commandLine(),
          "Invalid --server " + server + ": want an ID from 'distfs servers'");
    }
    return maintenance.run(options, Operation.SCRUB, server == null ? 0 : server);
  }
}
