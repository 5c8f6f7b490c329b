package io.distfs.mount.command;

import io.distfs.shared.ProcessName;
import io.distfs.shared.ProductVersion;
import io.distfs.shared.config.TypedPath;
import io.distfs.shared.error.FsException;
import io.distfs.shared.key.TokenInput;
import io.distfs.shared.logging.Journal;
import java.nio.file.Path;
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
    CommandLine line =
        new CommandLine(new MountCommand())
            .registerConverter(Path.class, TypedPath::ofArgument)
            .setExecutionExceptionHandler((e, command, result) -> explained(e))
            .setParameterExceptionHandler(
                (e, words) -> {
                  System.err.println("distfs-mount: " + e.getMessage());
                  System.err.println("Try distfs-mount --help.");
                  return ExitCodes.USAGE;
                });
    line.getCommandSpec().version(ProductVersion.of("distfs-mount"));
    try {
      return line.execute(arguments);
    } catch (Error e) { // the top of the program: its exit code says whose fault it was
      return explained(e);
    }
  }

  private static int explained(Throwable error) {
    if (error instanceof FsException expected) {
      System.err.println(Journal.error("distfs-mount: " + words(expected)));
      return ExitCodes.of(expected);
    }
    LoggerFactory.getLogger(MountMain.class).error("unexpected", error);
    System.err.println(Journal.error("distfs-mount: internal error: " + error));
    return ExitCodes.INTERNAL;
  }

  /** The message without the errno's name in front, which is for logs. */
  static String words(FsException error) {
    String message = String.valueOf(error.getMessage());
    String prefix = error.errno() + ": ";
    return message.startsWith(prefix) ? message.substring(prefix.length()) : message;
  }
}
