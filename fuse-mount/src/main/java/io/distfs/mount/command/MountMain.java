package io.distfs.mount.command;

import io.distfs.mount.takeover.Invocation;
import io.distfs.mount.takeover.NotTakenOverException;
import io.distfs.shared.ProcessName;
import io.distfs.shared.ProductVersion;
import io.distfs.shared.config.TypedPath;
import io.distfs.shared.error.FsException;
import io.distfs.shared.key.TokenInput;
import io.distfs.shared.logging.Journal;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;

/** The program distfs-mount. */
public final class MountMain {
  private MountMain() {}

  /** Mounts as the arguments say; ends the JVM with one of the {@link ExitCodes}. */
  public static void main(String[] arguments) {
    ProcessName.set("distfs-mount");
    System.exit(run(arguments));
  }

  static int run(String... arguments) {
    if (TokenInput.isAmong(arguments)) {
      System.err.println("distfs-mount: " + TokenInput.NOT_AN_ARGUMENT);
      return ExitCodes.USAGE;
    }
    Invocation invocation = new Invocation(List.of(arguments));
    CommandLine line =
        new CommandLine(new MountCommand(invocation))
            .registerConverter(Path.class, TypedPath::ofArgument)
            .setExecutionExceptionHandler((e, command, result) -> explained(e, invocation))
            .setParameterExceptionHandler(
                (e, words) -> {
                  System.err.println("distfs-mount: " + e.getMessage());
                  invocation.reportFailure(String.valueOf(e.getMessage()));
                  System.err.println("Try distfs-mount --help.");
                  return ExitCodes.USAGE;
                });
    line.getCommandSpec().version(ProductVersion.of("distfs-mount"));
    try {
      return line.execute(arguments);
    } catch (Error e) { // the top of the program: its exit code says whose fault it was
      return explained(e, invocation);
    }
  }

  private static int explained(Throwable error, Invocation invocation) {
    if (error instanceof NotTakenOverException refusal) {
      if (refusal.isServed() && invocation.isByWatchdog()) {
        boolean _ = Background.tellReady(""); // or it might abort that daemon's connection
      }
      invocation.reportFailure(String.valueOf(error.getMessage()));
      System.err.println(Journal.error("distfs-mount: not taken over: " + error.getMessage()));
      return ExitCodes.NOT_TAKEN_OVER;
    }
    if (error instanceof FsException expected) {
      complain(words(expected), invocation);
      return ExitCodes.of(expected);
    }
    LoggerFactory.getLogger(MountMain.class).error("unexpected", error);
    complain("internal error: " + error, invocation);
    return ExitCodes.INTERNAL;
  }

  static void complain(String message, Invocation invocation) {
    System.err.println(Journal.error("distfs-mount: " + message));
    invocation.reportFailure(message);
  }

  /** The message without the errno's name in front, which is for logs. */
  static String words(FsException error) {
    String message = String.valueOf(error.getMessage());
    String prefix = error.errno() + ": ";
    return message.startsWith(prefix) ? message.substring(prefix.length()) : message;
  }
}
