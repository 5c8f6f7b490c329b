package io.distfs.cli.command;

import io.distfs.shared.maintenance.Operation;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code distfs heal}: hurries repair. */
@Command(
    name = "heal",
    mixinStandardHelpOptions = true,
    description = {
      "Repair under-replicated blocks now, unthrottled.",
      "Repair also runs by itself. The replicas of an unresponsive server are replaced"
          + " once heal-after has passed."
    })
final class HealCommand implements Callable<Integer> {
  @Mixin private ClusterOptions options = new ClusterOptions();
  @Mixin private MaintenanceOptions maintenance = new MaintenanceOptions();

  @Override
  public Integer call() throws IOException {
    return maintenance.run(options, Operation.HEAL, 0);
  }
}
