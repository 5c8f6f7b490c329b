package io.distfs.server.command;

import io.distfs.shared.ProcessName;
import io.distfs.shared.ProductVersion;
import io.distfs.shared.config.TypedPath;
import io.distfs.shared.error.FsException;
import io.distfs.shared.key.TokenInput;
import io.distfs.shared.logging.Journal;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;

/** The program distfs-server. */
public final class ServerMain {
  private static final Logger LOG = LoggerFactory.getLogger(ServerMain.class);

  private ServerMain() {}

  /** Runs or formats as the arguments say; ends the JVM with one of the {@link ExitCodes}. */
  public static void main(String[] arguments) {
    ProcessName.set("distfs-server");
    System.exit(run(arguments));
  }

  static int run(String... arguments) {
    if (TokenInput.isAmong(arguments)) {
      System.err.println("distfs-server: " + TokenInput.NOT_AN_ARGUMENT);
      return ExitCodes.USAGE;
    }
    CommandLine program =
        new CommandLine(new ServerCommand())
            .registerConverter(Path.class, TypedPath::ofArgument)
            .setExecutionExceptionHandler((e, command, result) -> explained(e, command))
            .setParameterExceptionHandler(
                (e, words) -> {
                  CommandLine line = e.getCommandLine();
                  line.getErr().println("distfs-server: " + e.getMessage());
                  line.getErr()
                      .println("Try " + line.getCommandSpec().qualifiedName() + " --help.");
                  return ExitCodes.USAGE;
                });
    String version = ProductVersion.of("distfs-server");
    program.getCommandSpec().version(version);
    program.getSubcommands().values().forEach(each -> each.getCommandSpec().version(version));
    try {
      return program.execute(arguments);
    } catch (Error e) { // the top of the program: threads that still run would keep it up
      return explained(e, program);
    }
  }

  private static int explained(Throwable error, CommandLine command) {
    if (error instanceof FsException expected) {
      command.getErr().println(Journal.error("distfs-server: " + expected.detail()));
      return ExitCodes.of(expected);
    }
    LOG.error("unexpected", error);
    command.getErr().println(Journal.error("distfs-server: internal error: " + error));
    return ExitCodes.INTERNAL;
  }
}
