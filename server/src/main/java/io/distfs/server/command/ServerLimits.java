package io.distfs.server.command;

import io.distfs.shared.config.Config;
import io.distfs.shared.config.ConfigSchema;
import io.distfs.shared.config.TypedPath;
import io.distfs.shared.error.FsException;
import io.distfs.shared.sizing.JavaOptions;
import io.distfs.shared.sizing.JvmLimits;
import io.distfs.shared.sizing.MemorySetting;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.PicocliException;

/** Prints the {@link JvmLimits} for a command line of distfs-server. Its launcher runs this. */
final class ServerLimits {
  private ServerLimits() {}

  static void main(String[] arguments) {
    long memoryBytes = MemorySetting.bytes(configuration(arguments), Long.MAX_VALUE);
    JvmLimits.of(memoryBytes, 0, JavaOptions.ofEnvironment()).printForLauncher(List.of());
  }

  private static Config configuration(String[] arguments) {
    try {
      Path file = configFile(arguments);
      if (file != null && Files.isRegularFile(file)) { // a pipe can be read only once
        return ServerKeys.SCHEMA.load(file, Map.of());
      }
    } catch (FsException | PicocliException _) {
      // The program meets the same error, and reports it with the right exit status.
    }
    return ConfigSchema.of(MemorySetting.KEY).load(null, Map.of());
  }

  /** Every subcommand has this option, and building their parsers would slow each start. */
  private static @Nullable Path configFile(String[] arguments) {
    OptionSpec option = OptionSpec.builder("--config").type(String.class).build();
    new CommandLine(CommandSpec.create().addOption(option))
        .setExpandAtFiles(false)
        .setUnmatchedArgumentsAllowed(true)
        .parseArgs(arguments);
    String file = option.getValue();
    return file == null ? null : TypedPath.ofArgument(file);
  }
}
