package io.distfs.benchmark.command;

import io.distfs.benchmark.fleet.FleetRun;
import io.distfs.benchmark.fleet.PhaseResult;
import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import io.distfs.shared.json.JsonText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code fleet-bench}. Its launcher provides the namespaces and the working directory. */
@Command(
    name = "fleet-bench",
    description = {
      "Run many clients, each with its own address and TLS connections, against three joined servers.",
      "They connect, idle, read one dataset, build, write checkpoints, lose their leader, and are killed. CPU and memory are the leader's.",
      "Beside them, a light client creates and fsyncs a small file up to ten times a second.",
      "Exits with status 1 after a failed operation or an unplanned election. Needs root."
    })
public final class FleetBench implements Callable<Integer> {
  private static final int CLIENTS_MAX = 1000;

  @Option(
      names = "--clients",
      paramLabel = "N",
      split = ",",
      defaultValue = "20,200",
      description = "Fleet sizes, each on a new cluster (default: ${DEFAULT-VALUE}).")
  private int[] sizes = {};

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "Show this help and exit.")
  boolean wantsHelp;

  @Option(names = "--json", description = "Print one JSON object of totals per phase.")
  private boolean json;

  private boolean hasFailed;

  /** Runs and exits. */
  public static void main(String[] arguments) {
    System.exit(new CommandLine(new FleetBench()).execute(arguments));
  }

  @Override
  public Integer call() throws InterruptedException {
    if (IntStream.of(sizes).anyMatch(clients -> clients < 1 || clients > CLIENTS_MAX)) {
      System.err.println("fleet-bench: --clients takes numbers from 1 to " + CLIENTS_MAX);
      return CommandLine.ExitCode.USAGE;
    }
    if (!json) {
      System.out.println(PhaseResult.HEADER);
    }
    try {
      for (int clients : sizes) {
        new FleetRun(clients, this::print)
            .run(Files.createTempDirectory(Path.of("").toAbsolutePath(), clients + "-clients."));
      }
    } catch (IOException | FsException e) {
      System.err.println("fleet-bench: " + Reasons.of(e));
      hasFailed = true;
    }
    return hasFailed ? CommandLine.ExitCode.SOFTWARE : CommandLine.ExitCode.OK;
  }

  private void print(PhaseResult result) {
    System.out.println(json ? JsonText.of(result) : result.row());
    hasFailed |= !result.passed();
  }
}
