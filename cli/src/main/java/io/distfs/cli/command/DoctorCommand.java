package io.distfs.cli.command;

import io.distfs.cli.doctor.Doctor;
import io.distfs.cli.doctor.Findings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code distfs doctor}. */
@Command(
    name = "doctor",
    mixinStandardHelpOptions = true,
    description = {
      "Check this machine's setup, its mounts and its connections to the servers.",
      "Changes nothing, and works without a cluster. Exits with status 1 if it finds a problem."
    })
final class DoctorCommand implements Callable<Integer> {

  @Spec private CommandSpec command = CommandSpec.create();
  @Mixin private ClusterOptions options = new ClusterOptions();

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description = "A server's or mount's configuration (default: those in /etc/distfs).")
  private @Nullable Path config;

  @Option(
      names = "--bundle",
      paramLabel = "FILE.zip",
      description =
          "Also save the results, settings, metrics, thread dumps and log tails, without keys or"
              + " tokens.")
  private @Nullable Path bundle;

  @Override
  public Integer call() throws IOException {
    if (bundle != null && Files.exists(bundle, LinkOption.NOFOLLOW_LINKS)) {
      throw new ParameterException(command.commandLine(), bundle + " exists; choose a new file");
    }
    Doctor doctor = new Doctor();
    Findings findings =
        doctor.examine(config, options.namesServers() ? options.servers() : List.of());
    options.print(findings::json, findings::text);
    if (bundle != null) {
      doctor.writeBundle(bundle);
      options.tell("Wrote " + bundle + ". Its logs may name files: review it before sharing.");
    }
    return findings.problems().isEmpty() ? ExitCodes.OK : ExitCodes.PROBLEMS;
  }
}
