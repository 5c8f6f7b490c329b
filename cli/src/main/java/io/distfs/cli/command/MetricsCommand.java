package io.distfs.cli.command;

import io.distfs.cli.place.MountControl;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code distfs metrics}. */
@Command(
    name = "metrics",
    mixinStandardHelpOptions = true,
    description = "Print a mount's metrics in the Prometheus text format.")
final class MetricsCommand implements Callable<Integer> {
  @Spec private CommandSpec command = CommandSpec.create();

  @Parameters(paramLabel = "MOUNTPOINT", description = "A mount on this machine.")
  private Path point = Path.of("");

  @Override
  public Integer call() throws IOException {
    command.commandLine().getOut().append(MountControl.of(point).metrics()).flush();
    return ExitCodes.OK;
  }
}
