package io.distfs.mount.command;

import io.distfs.client.vfs.ClientSettings;
import io.distfs.mount.config.MountKeys;
import io.distfs.mount.option.MountOptions;
import io.distfs.mount.state.RecordedSettings;
import io.distfs.mount.takeover.Invocation;
import io.distfs.shared.config.Config;
import io.distfs.shared.config.ConfigKey;
import io.distfs.shared.config.TypedPath;
import io.distfs.shared.error.FsException;
import io.distfs.shared.sizing.JavaOptions;
import io.distfs.shared.sizing.JvmLimits;
import io.distfs.shared.sizing.MemorySetting;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.PicocliException;

/** Prints the {@link JvmLimits} for a command line of distfs-mount. Its launcher runs this. */
final class MountLimits {
  /** A client's memory is for its applications. */
  private static final long AUTO_BYTES_MAX = 16L << 30;

  /** It is often idle. From a heap of 1 GiB on, G1's tables take 8 MiB more, in huge pages. */
  private static final long EMBEDDED_AUTO_BYTES_MAX = 2L << 30;

  /**
   * Dirty data lives for about a second. A burst would fill a smaller young generation several
   * times in it, and be copied each time.
   */
  private static final List<String> INITIAL_HEAP =
      List.of("-XX:InitialHeapSize=320m", "-XX:MinHeapSize=64m", "-XX:NewSize=192m");

  /** A heap that the user sizes may be too small for {@link #INITIAL_HEAP}. */
  private static final List<String> SMALL_INITIAL_HEAP = List.of("-Xms192m");

  private MountLimits() {}

  static void main(String[] arguments) {
    JvmLimits limits;
    try {
      limits = limits(new Invocation(List.of(arguments)), arguments);
    } catch (FsException | PicocliException _) {
      // The program meets the same error, and reports it with the right exit status.
      limits = limits(MountKeys.SCHEMA.load(null, Map.of()), false, JavaOptions.ofEnvironment());
    }
    limits.printForLauncher(limits.given().sizeHeap() ? SMALL_INITIAL_HEAP : INITIAL_HEAP);
  }

  private static JvmLimits limits(Invocation invocation, String[] arguments) {
    RecordedSettings recorded = invocation.recordedSettings();
    if (recorded != null) {
      return limits(
          MountKeys.SCHEMA.load(null, settings(List.of(recorded.sizes()))),
          false,
          new JavaOptions(recorded.javaOptions()));
    }
    ParseResult parsed = parse(arguments);
    return limits(
        MountKeys.SCHEMA.load(configFile(parsed), overrides(parsed)),
        parsed.hasMatchedOption("--embedded"),
        JavaOptions.ofEnvironment());
  }

  /** Only these options matter, and the parser of {@link MountCommand} takes 0.1 s to build. */
  private static ParseResult parse(String[] arguments) {
    CommandSpec command = CommandSpec.create();
    command.addOption(OptionSpec.builder("-o").type(List.class).build());
    command.addOption(OptionSpec.builder("-f").build()); // as in -fo OPTIONS
    for (String name :
        List.of("--config", "--embedded", "--background-of", "--servers", "--wait", "--adapter")) {
      command.addOption(OptionSpec.builder(name).type(String.class).build());
    }
    return new CommandLine(command)
        .setExpandAtFiles(false)
        .setUnmatchedArgumentsAllowed(true)
        .parseArgs(arguments);
  }

  private static @Nullable Path configFile(ParseResult parsed) {
    Path file =
        TypedPath.ofArgument(parsed.matchedOptionValue("--background-of", ""))
            .resolve(TypedPath.ofArgument(parsed.matchedOptionValue("--config", "")))
            .normalize();
    return Files.isRegularFile(file) ? file : null; // a pipe can be read only once
  }

  /** All of them, because the file may hold an invalid value for a key that an option overrides. */
  private static Map<String, String> overrides(ParseResult parsed) {
    Map<String, String> given = new HashMap<>(settings(parsed.matchedOptionValue("-o", List.of())));
    for (ConfigKey<?> key : List.of(MountKeys.SERVERS, MountKeys.WAIT, MountKeys.ADAPTER)) {
      if (parsed.hasMatchedOption(key.name())) {
        given.put(key.name(), parsed.matchedOptionValue(key.name(), ""));
      }
    }
    return given;
  }

  private static Map<String, String> settings(List<String> options) {
    // As root: the program itself checks which options the user may give.
    return MountOptions.parse(options, MountKeys.names(), true).settings();
  }

  private static JvmLimits limits(Config config, boolean isEmbedded, JavaOptions given) {
    long memoryBytes =
        MemorySetting.bytes(config, isEmbedded ? EMBEDDED_AUTO_BYTES_MAX : AUTO_BYTES_MAX);
    // Smaller caches leave their direct memory to the network, or to an embedded server.
    long cacheBytes =
        Math.max(config.get(MountKeys.BLOCK_CACHE), ClientSettings.BLOCK_CACHE_BYTES_DEFAULT)
            + Math.max(
                config.get(MountKeys.WRITE_BUFFER), ClientSettings.WRITE_BUFFER_BYTES_DEFAULT);
    return JvmLimits.of(memoryBytes, cacheBytes, given);
  }
}
