package io.distfs.benchmark.command;

import io.distfs.benchmark.mount.JsonReport;
import io.distfs.benchmark.mount.ProviderWorkload;
import io.distfs.benchmark.mount.Suite;
import io.distfs.benchmark.mount.Target;
import io.distfs.shared.ProductVersion;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code mount-bench DIRECTORY}: timed workloads on any folder, one JSON line per figure. */
@Command(
    name = "mount-bench",
    mixinStandardHelpOptions = true,
    description =
        "Benchmark the filesystem that holds a directory. Prints one JSON line per"
            + " figure. CPU time is that of all processes in this PID namespace. Compare only figures"
            + " that were measured back to back.")
public final class MountBench implements Callable<Integer> {
  private static final int EXIT_INCOMPLETE = 1;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(index = "0", paramLabel = "DIRECTORY", description = "An existing directory.")
  private Path directory = Path.of(".");

  @Option(names = "--label", description = "Name in each line (default: ${DEFAULT-VALUE}).")
  private String label = "fs";

  @Option(
      names = "--cold",
      paramLabel = "COMMAND",
      description =
          "Shell command that restarts and remounts, run before each cold workload. It must also"
              + " sync the disks of servers on this machine.")
  private String coldCommand = "";

  @Option(names = "--tree", paramLabel = "FILE.tar", description = "Archive for the tree group.")
  private @Nullable Path archive;

  @Option(
      names = "--second-mount",
      paramLabel = "DIRECTORY",
      description = "The same directory through another mount, for the groups shared and ccache.")
  private @Nullable Path secondMount;

  @Option(
      names = "--long-running",
      description =
          "Keep the mount running. Cold workloads then use copies that the second mount writes,"
              + " and --cold has to remount only that one.")
  private boolean isLongRunning;

  @Option(
      names = "--only",
      split = ",",
      description =
          "Groups to run: big, small, list, cached, append, database, tree, shared, ccache"
              + " (default: all that can run), provider, and ramp: the latency of the first 30,000"
              + " fsync calls.")
  private Set<String> only = new TreeSet<>();

  @Option(
      names = "--perf",
      description = "Count the context switches and system calls of cold reads with perf.")
  private boolean usesPerf;

  @Option(
      names = "--provider",
      paramLabel = "URI",
      description = "DIRECTORY as distfs://HOST:PORT/PATH, for the provider group.")
  private @Nullable URI provider;

  @Option(
      names = "--provider-setting",
      paramLabel = "KEY=VALUE",
      description = "A setting of the provider, such as key-file.")
  private Map<String, String> providerSettings = new TreeMap<>();

  @Option(names = "--quick", description = "Small sizes, for a quick look.")
  private boolean quick;

  @Option(
      names = "--warm-up",
      paramLabel = "SECONDS",
      description =
          "Run an unmeasured warm-up load first (default: 0). It uses other files, so cold"
              + " reads stay cold.")
  private int warmUpSeconds;

  /** Runs and exits 0 if every workload finished, 1 if not. */
  public static void main(String[] arguments) {
    CommandLine program = new CommandLine(new MountBench());
    program.getCommandSpec().version(ProductVersion.of("mount-bench"));
    System.exit(program.execute(arguments));
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (!Files.isDirectory(directory)) {
      throw new ParameterException(
          spec.commandLine(), directory + " is not a folder; make it on the filesystem to measure");
    }
    if (isLongRunning && secondMount == null) {
      throw new ParameterException(spec.commandLine(), "--long-running needs --second-mount");
    }
    Path work = directory.toRealPath().resolve("mount-bench");
    Files.createDirectories(work);
    Set<String> groups = only.isEmpty() ? new TreeSet<>(Suite.GROUPS) : only;
    if (only.isEmpty()) {
      groups.removeAll(Set.of("ramp", "provider"));
    }
    if (only.isEmpty() && archive == null) {
      groups.remove("tree");
    }
    if (only.isEmpty() && secondMount == null) {
      groups.removeAll(Set.of("shared", "ccache"));
    }
    Path second = secondMount == null ? null : secondMount.toRealPath().resolve(work.getFileName());
    ProviderWorkload providerWorkload =
        provider == null
            ? null
            : new ProviderWorkload(
                URI.create(provider + "/" + work.getFileName()), providerSettings);
    Suite suite =
        new Suite(
            new Target(work, coldCommand, isLongRunning ? second : null),
            quick ? Suite.Sizes.QUICK : Suite.Sizes.FULL,
            warmUpSeconds,
            new Suite.Given(archive, providerWorkload, second),
            new JsonReport(label, usesPerf ? Suite.COUNTED : Set.of(), System.out));
    return suite.run(groups) ? 0 : EXIT_INCOMPLETE;
  }
}
