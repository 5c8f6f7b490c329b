package io.distfs.cli.command;

import io.distfs.shared.ClassArchive;
import io.distfs.shared.ProductVersion;
import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import io.distfs.shared.inspect.Printable;
import java.io.IOException;
import java.util.List;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.HelpCommand;
import picocli.CommandLine.ParameterException;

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
    })
public final class DistfsMain {
  private static final List<Class<?>> SUBCOMMANDS =
      List.of(
          StatusCommand.class,
          HealthCommand.class,
          EventsCommand.class,
          ServersCommand.class,
          DisksCommand.class,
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
          MigrateCommand.class,
          StoresCommand.class,
          SnapshotCommand.class,
          CloneCommand.class,
          BackupCommand.class,
          UpgradeCommand.class,
          TokenCommand.class,
          KeysCommand.class,
          AuditCommand.class,
          BenchCommand.class,
          DoctorCommand.class);

  /** Runs the command line and exits with its status. */
  public static void main(String[] arguments) {
    int code = commandLine(arguments).execute(arguments);
    if (code == ExitCodes.OK || code == ExitCodes.PROBLEMS) {
      ClassArchive.keep();
    }
    System.exit(code);
  }

  /**
   * The parser for these arguments. It has only the subcommand that they name, or else all:
   * building every subcommand takes longer than running one.
   */
  public static CommandLine commandLine(String... arguments) {
    String name = arguments.length == 0 ? "" : arguments[0];
    CommandLine line = new CommandLine(new DistfsMain());
    SUBCOMMANDS.stream()
        .filter(type -> type.getAnnotation(Command.class).name().equals(name))
        .findFirst()
        .ifPresentOrElse(
            line::addSubcommand,
            () -> {
              SUBCOMMANDS.forEach(line::addSubcommand);
              line.addSubcommand(AutoComplete.GenerateCompletion.class);
              line.addSubcommand(HelpCommand.class);
            });
    line.getCommandSpec().version(ProductVersion.of("distfs"));
    var usage = line.getParameterExceptionHandler();
    line.setParameterExceptionHandler(
        (failure, given) -> usage.handleParseException(escaped(failure), given));
    return line.setExecutionExceptionHandler(DistfsMain::explain);
  }

  /** The message may quote an argument, which a shell pattern has made of anyone's file name. */
  private static ParameterException escaped(ParameterException failure) {
    String message = Printable.of(Reasons.of(failure));
    return message.equals(failure.getMessage())
        ? failure
        : new ParameterException(failure.getCommandLine(), message, failure);
  }

  // What a user can mend is told in one line; anything else is a defect and shows its stack.
  private static int explain(Exception failure, CommandLine command, CommandLine.ParseResult parsed)
      throws Exception {
    if (failure instanceof FsException || failure instanceof IOException) {
      command.getErr().println("distfs: " + Printable.of(Reasons.of(failure)));
      return ExitCodes.FAILED;
    }
    throw failure;
  }
}
