package io.distfs.cli.command;

import io.distfs.shared.maintenance.Operation;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code distfs rebalance}: hurries the moves between servers. */
@Command(
    name = "rebalance",
    mixinStandardHelpOptions = true,
    description = {
      "Even out the fill levels of the servers now, unthrottled.",
      "Ends when they are within 5 points, or no move helps. Starts by itself when"
          + " they differ by more than 10."
    })
final class RebalanceCommand implements Callable<Integer> {
  @Mixin private ClusterOptions options = new ClusterOptions();
  @Mixin private MaintenanceOptions maintenance = new MaintenanceOptions();

  @Override
  public Integer call() throws IOException {
    return maintenance.run(options, Operation.REBALANCE, 0);
  }
}
