package io.distfs.cli.command;

import io.distfs.cli.bench.Benchmark;
import io.distfs.shared.config.ByteSize;
import io.distfs.shared.json.JsonText;
import io.distfs.shared.workload.SmallFilesWorkload;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code distfs bench}. */
@Command(
    name = "bench",
    mixinStandardHelpOptions = true,
    description = {
      "Measure throughput, IOPS, small-file rates and fsync latency.",
      "Works on any filesystem, in a temporary subdirectory. Writes include the final sync, and"
          + " reads bypass the page cache."
    })
final class BenchCommand implements Callable<Integer> {

  private static final long MIB = 1 << 20;
  private static final long SIZE_BYTES_MAX = 1L << 40;
  private static final int FILES_MAX = 10_000_000;
  private static final Duration RANDOM_TIME = Duration.ofSeconds(3);

  @Spec private CommandSpec command = CommandSpec.create();

  @Parameters(paramLabel = "DIR", description = "A writable directory.")
  private Path directory = Path.of(".");

  @Option(
      names = "--size",
      paramLabel = "SIZE",
      description = "Size of the large file (default: 256MiB).")
  private String size = "256MiB";

  @Option(
      names = "--files",
      paramLabel = "N",
      description = "Number of 4 KiB files (default: 2000).")
  private int files = 2000;

  @Option(
      names = "--threads",
      paramLabel = "N",
      description = "Threads for random I/O, create and delete (default: 1).")
  private int threads = 1;

  @Option(names = "--json", description = "Print JSON.")
  private boolean json;

  record Figure(String name, double value, String unit) {}

  @Override
  public Integer call() throws IOException {
    Benchmark benchmark = benchmark();
    PrintWriter out = command.commandLine().getOut();
    List<Figure> results = new ArrayList<>();
    try {
      benchmark.run(
          directory,
          (name, value, unit) -> {
            results.add(new Figure(name, value, unit));
            if (!json) {
              out.printf(Locale.ROOT, "%-18s%,14.2f %s%n", name, value, unit).flush();
            }
          });
    } catch (InterruptedException | ClosedByInterruptException e) {
      throw new IOException("interrupted", e);
    }
    if (json) {
      out.println(JsonText.of(Map.of("results", results)));
      out.flush();
    }
    return ExitCodes.OK;
  }

  private Benchmark benchmark() {
    long bytes = Objects.requireNonNullElse(ByteSize.parse(size), 0L);
    require(bytes >= MIB && bytes <= SIZE_BYTES_MAX, "--size must be 1MiB to 1TiB, such as 256MiB");
    require(files >= 1 && files <= FILES_MAX, "--files must be 1 to " + FILES_MAX);
    require(
        threads >= 1 && threads <= SmallFilesWorkload.DIRECTORIES,
        "--threads must be 1 to " + SmallFilesWorkload.DIRECTORIES);
    require(Files.isDirectory(directory), directory + " is not a directory");
    return new Benchmark((int) (bytes / MIB), files, threads, RANDOM_TIME);
  }

  private void require(boolean condition, String message) {
    if (!condition) {
      throw new ParameterException(command.commandLine(), message);
    }
  }
}
