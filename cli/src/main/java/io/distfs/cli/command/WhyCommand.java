package io.distfs.cli.command;

import io.distfs.cli.place.MountControl;
import io.distfs.cli.why.Diagnosis;
import io.distfs.cli.why.Evidence;
import io.distfs.cli.why.Investigation;
import io.distfs.client.admin.AdminClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code distfs why}. */
@Command(
    name = "why",
    mixinStandardHelpOptions = true,
    description = {
      "Show what calls on a path are waiting for.",
      "Works while the mount hangs, from a working directory outside it. Exits with status 1 if a call is blocked."
    })
final class WhyCommand implements Callable<Integer> {
  @Mixin private ClusterOptions options = new ClusterOptions();

  @Parameters(
      paramLabel = "PATH",
      description = "A file or directory; a mount point stands for all its calls.")
  private Path path = Path.of("");

  @Override
  public Integer call() throws IOException {
    MountControl control = MountControl.of(path);
    try (AdminClient admin = options.client(options.servers(control.mount()))) {
      Evidence evidence = new Investigation(control, admin).gather();
      Diagnosis diagnosis = new Diagnosis(evidence);
      options.print(diagnosis::json, diagnosis::text);
      if (diagnosis.isBlocked()) {
        return ExitCodes.PROBLEMS;
      }
      return evidence.calls() == null ? ExitCodes.FAILED : ExitCodes.OK;
    }
  }
}
