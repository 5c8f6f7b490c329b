package io.distfs.cli.command;

import io.distfs.shared.ClassArchive;
import io.distfs.shared.ProductVersion;
import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import java.io.IOException;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.HelpCommand;

/** {@code distfs}: asks a cluster about itself. */
@Command(
    name = "distfs",
    mixinStandardHelpOptions = true,
    description = "Inspect and administer a DistFS cluster.",
    exitCodeListHeading = "%nExit status:%n",
    exitCodeList = {
      "0:Success; the cluster is healthy.",
      "1:The cluster is degraded or damaged.",
      "2:Invalid command line.",
      "3:The request failed."
    },
    subcommands = {
      StatusCommand.class,
      HealthCommand.class,
      ServersCommand.class,
      CopiesCommand.class,
      HealCommand.class,
      RebalanceCommand.class,
      TrashCommand.class,
      GetCommand.class,
      SetCommand.class,
      DuCommand.class,
      QuotaCommand.class,
      InfoCommand.class,
      StatCommand.class,
      MountsCommand.class,
      LocksCommand.class,
      TopCommand.class,
      WhyCommand.class,
      MetricsCommand.class,
      VerifyCommand.class,
      ScrubCommand.class,
      CompactCommand.class,
      SnapshotCommand.class,
      CloneCommand.class,
      UpgradeCommand.class,
      TokenCommand.class,
      KeysCommand.class,
      BenchCommand.class,
      DoctorCommand.class,
      AutoComplete.GenerateCompletion.class,
      HelpCommand.class
    })
public final class DistfsMain {
  /** Runs the command line and exits with its status. */
  public static void main(String[] arguments) {
    int code = commandLine().execute(arguments);
    if (code == ExitCodes.OK || code == ExitCodes.PROBLEMS) {
      ClassArchive.keep();
    }
    System.exit(code);
  }

  /** The command line, for tests too. */
  static CommandLine commandLine() {
    CommandLine line =
        new CommandLine(new DistfsMain()).setExecutionExceptionHandler(DistfsMain::explain);
    line.getCommandSpec().version(ProductVersion.of("distfs"));
    return line;
  }

  // What a user can mend is told in one line; anything else is a defect and shows its stack.
  private static int explain(Exception failure, CommandLine command, CommandLine.ParseResult parsed)
      throws Exception {
    if (failure instanceof FsException || failure instanceof IOException) {
      command.getErr().println("distfs: " + Reasons.of(failure));
      return ExitCodes.FAILED;
    }
    throw failure;
  }
}
