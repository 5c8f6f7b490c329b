package io.distfs.integration.simulation;

import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.Shell;
import io.distfs.integration.simulation.Scenario.Knob;
import io.distfs.server.assembly.ServerParts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Runs seeds and stored scenarios: {@code ./run-tests --simulate}. */
@Command(
    name = "./run-tests --simulate",
    mixinStandardHelpOptions = true,
    description = "See docs/internals/simulation.md.")
final class SimulationMain implements Callable<Integer> {
  /** A scenario outlasts its commit, and the order of threads that showed its fault does not. */
  static final int ORDERS = 50;

  /** Most runs of the shrinker that wait in vain would otherwise wait for half an hour. */
  private static final Duration SHRINKING_PATIENCE = Duration.ofMinutes(3);

  private static final Pattern SEEDS = Pattern.compile("(\\d{1,18})(?:\\.\\.(\\d{1,18}))?");
  private static final Pattern FILE = Pattern.compile("(.+?)(?::(\\d{1,18}))?");

  @Spec private CommandSpec command = CommandSpec.create();

  @Parameters(
      arity = "1..*",
      paramLabel = "RUN",
      description = "SEED, FIRST..LAST, a scenario's FILE (under 50 thread orders), or FILE:ORDER.")
  private List<String> runs = List.of();

  @Option(names = "--shrink", description = "Print the smallest scenario that fails alike.")
  private boolean shrinks;

  @Option(names = "--keep-going", description = "Go on after a failure.")
  private boolean keepsGoing;

  @Option(
      names = "--log",
      paramLabel = "LEVEL",
      description = "Print calls, faults, commits and the product's log.")
  private @Nullable String logLevel;

  @Option(names = "--events", description = "Print each event that enters the trace hash.")
  private boolean printsEvents;

  @Option(names = "--coverage", description = "Count the actions, commands and task steps.")
  private boolean printsCoverage;

  @Option(names = "--no-faults", description = "Leave out the faults.")
  private boolean isCalm;

  @Option(names = "--random-policy", description = "Withhold leases and delay changes at random.")
  private boolean hasRandomPolicy;

  @Option(
      names = "--patience",
      paramLabel = "SECONDS",
      description = "The bound of liveness (default: ${DEFAULT-VALUE}).")
  private long patienceSeconds = Simulation.PATIENCE.toSeconds();

  /** Its edited classes have to be first on the class path. */
  @Option(names = "--bug", hidden = true)
  private @Nullable String bugName;

  /** With the argument that repeats it. */
  private record Run(String name, Simulation simulation) {}

  public static void main(String[] arguments) {
    // The shutdown hooks of the product would wait for threads that never run again.
    Runtime.getRuntime().halt(new CommandLine(new SimulationMain()).execute(arguments));
  }

  @Override
  public Integer call() {
    RunLog.install(logLevel);

    Coverage coverage = new Coverage(printsCoverage);
    int failures = 0;
    for (Stream<Run> series : runs.stream().map(this::parse).toList()) {
      for (Iterator<Run> next = series.iterator();
          next.hasNext() && (keepsGoing || failures == 0); ) {
        failures += passes(next.next(), coverage) ? 0 : 1;
      }
    }
    if (printsCoverage) {
      coverage.counts().forEach((what, count) -> System.out.println(what + ": " + count));
    }
    return failures == 0 ? 0 : 1;
  }

  private Stream<Run> parse(String argument) {
    Matcher seeds = SEEDS.matcher(argument);
    if (seeds.matches()) {
      long first = Long.parseLong(seeds.group(1));
      long last = seeds.group(2) == null ? first : Long.parseLong(seeds.group(2));
      if (last < first) {
        throw new ParameterException(command.commandLine(), argument + " ends before it begins");
      }
      Stream<Run> series =
          LongStream.rangeClosed(first, last)
              .mapToObj(seed -> run(Long.toString(seed), ScenarioMaker.of(seed), seed));
      return bugName == null
          ? series
          : series.sorted(
              Comparator.comparing(run -> run.simulation.scenario(), SearchOrder.of(bugName)));
    }
    Matcher file = FILE.matcher(argument);
    String path = file.matches() ? file.group(1) : argument;
    Scenario scenario;
    try {
      scenario = Scenario.parse(Files.readString(Path.of(path)));
    } catch (IOException | IllegalArgumentException e) {
      throw new ParameterException(
          command.commandLine(),
          "'%s' is neither a seed nor a scenario: %s".formatted(argument, e),
          e);
    }
    return (file.group(2) == null
            ? LongStream.rangeClosed(1, ORDERS)
            : LongStream.of(Long.parseLong(file.group(2))))
        .mapToObj(order -> run(path + ":" + order, scenario, order));
  }

  private Run run(String name, Scenario scenario, long order) {
    List<Step> steps =
        scenario.steps().stream().filter(step -> !isCalm || !step.action().kind.isFault()).toList();
    Scenario chosen = hasRandomPolicy ? scenario.with(Knob.RANDOM_POLICY, 1) : scenario;
    Supplier<ServerParts> parts =
        bugName == null ? () -> ServerParts.USUAL : InjectedBug.named(bugName).parts();
    return new Run(
        name,
        new Simulation(chosen.with(steps), order, Duration.ofSeconds(patienceSeconds), parts));
  }

  private boolean passes(Run run, Coverage coverage) {
    Simulation.Ending ending =
        run.simulation.run(new Trace(printsEvents ? System.out : null), coverage);
    Violation violation = ending.violation();
    System.out.printf(
        "%s: %s after %d simulated seconds%ntrace hash: %016x%n",
        run.name,
        violation == null ? "passed" : "FAILED",
        TimeUnit.NANOSECONDS.toSeconds(ending.nanos()),
        ending.hash());
    if (violation == null) {
      return true;
    }
    if (keepsGoing) {
      System.out.println(
          run.name
              + " breaks "
              + violation.getMessage()
              + (violation.getCause() == null ? "" : " (" + violation.getCause() + ")"));
      return false;
    }
    System.out.printf("%s at commit %s breaks %s%n", run.name, commit(), violation.getMessage());
    if (violation.getCause() != null) {
      violation.getCause().printStackTrace(System.out);
    }
    if (shrinks) {
      shrink(run.simulation, violation);
    } else {
      System.out.printf(
          "To repeat it: ./run-tests --simulate %s%s [--log INFO] [--shrink]%n",
          run.name, hasRandomPolicy ? " --random-policy" : "");
    }
    return false;
  }

  private static String commit() {
    Shell.Output git =
        Shell.run(
            Duration.ofSeconds(30),
            List.of("git", "-C", Checkout.file(".").toString(), "describe", "--always", "--dirty"));
    return git.status() == 0 ? git.text().strip() : "unknown";
  }

  private static void shrink(Simulation failing, Violation first) {
    Duration patience = Collections.min(List.of(failing.patience(), SHRINKING_PATIENCE));
    Simulation smallest =
        Shrinker.shrink(
            new Simulation(failing.scenario(), failing.order(), patience, failing.bugs()),
            candidate -> first.isLike(candidate.violation()));
    System.out.printf(
        "# %d steps; fails in order %d%n%s",
        smallest.scenario().steps().size(), smallest.order(), smallest.scenario());
  }
}
