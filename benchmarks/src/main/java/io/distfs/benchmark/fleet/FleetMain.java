package io.distfs.benchmark.fleet;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.distfs.shared.workload.Threads;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;

/**
 * The process of all clients. It reads one {@link Phase} per line, and prints a {@link Tally.Total}
 * for each line. Its end unmounts nothing.
 */
final class FleetMain {
  private static final Duration IDLE = Duration.ofSeconds(10);

  private final int clients;
  private final List<Workload> workloads = new CopyOnWriteArrayList<>();

  private FleetMain(int clients) {
    this.clients = clients;
  }

  /** The argument is the number of clients. */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    PrintStream results = System.out;
    System.setOut(System.err);
    Thread.currentThread()
        .setUncaughtExceptionHandler(
            (_, failure) -> {
              LoggerFactory.getLogger(FleetMain.class).error("the clients failed", failure);
              System.exit(1);
            });
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    FleetMain fleet = new FleetMain(Integer.parseInt(arguments[0]));
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      results.println(fleet.run(Phase.valueOf(line)).line());
    }
    System.exit(0);
  }

  private Tally.Total run(Phase phase) throws IOException, InterruptedException {
    Tally tally = new Tally();
    switch (phase) {
      case CONNECT -> {
        // The first loads the classes: one thread among hundreds would block all for too long.
        tally.time(() -> connect(0));
        if (clients > 1) {
          Threads.runEach(clients - 1, other -> tally.time(() -> connect(other + 1)));
        }
      }
      case IDLE -> {
        Thread.sleep(IDLE);
        return new Tally.Total(workloads.size() * IDLE.toSeconds(), 0, 0);
      }
      case READ -> {
        Threads.runEach(
            workloads.size() * Workload.READERS,
            thread ->
                workloads.get(thread / Workload.READERS).read(thread % Workload.READERS, tally));
        // Otherwise a later phase would be charged with the atime updates.
        onAll(Workload::sync);
      }
      case BUILD -> onAll(workload -> workload.build(tally));
      case CHECKPOINT -> onAll(workload -> workload.checkpoint(tally));
      case FAILOVER -> onAll(workload -> workload.appendToLog(tally));
      case VANISH -> throw new IllegalArgumentException("the clients vanish by SIGKILL");
    }
    return tally.total();
  }

  private void connect(int client) {
    workloads.add(new Workload(new ClientFiles(client, Path.of("").toAbsolutePath()), client));
  }

  private void onAll(Consumer<Workload> work) throws IOException, InterruptedException {
    Threads.runEach(workloads.size(), client -> work.accept(workloads.get(client)));
  }
}
