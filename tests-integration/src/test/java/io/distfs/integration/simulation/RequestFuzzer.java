package io.distfs.integration.simulation;

import io.distfs.shared.error.Errno;
import io.distfs.shared.key.UserMapping;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;

/**
 * The target of Jazzer for {@link ArbitraryRequests}; see {@code scripts/fuzz-requests}. Jazzer
 * calls it from native code, where a simulated thread could not block, so the simulator has its own
 * thread.
 */
public final class RequestFuzzer {
  /** Then the state is verified, and replaced so that it stays small. */
  private static final int INPUTS_PER_SERVER = 3000;

  private static final BlockingQueue<byte[]> INPUTS = new LinkedBlockingQueue<>();
  private static final BlockingQueue<Optional<Throwable>> VERDICTS = new LinkedBlockingQueue<>();

  private RequestFuzzer() {}

  /**
   * With the family, and a directory that gets its examples. After a finding, the file {@code
   * history} beside it has all inputs to that server.
   */
  public static void fuzzerInitialize(String[] arguments) throws IOException {
    var family = ArbitraryRequests.Family.valueOf(arguments[0].toUpperCase(Locale.ROOT));
    Path corpus = Path.of(arguments[1]);
    List<byte[]> examples = family.examples();
    for (int i = 0; i < examples.size(); i++) {
      Files.write(corpus.resolve("example-" + i), examples.get(i));
    }
    Thread.ofPlatform()
        .daemon()
        .name("simulator")
        .start(() -> simulate(family, corpus.resolveSibling("history")));
  }

  /** Throws a finding. */
  public static void fuzzerTestOneInput(byte[] input) throws Throwable {
    INPUTS.put(input);
    Optional<Throwable> finding = VERDICTS.take();
    if (finding.isPresent()) {
      throw finding.get();
    }
  }

  private static void simulate(ArbitraryRequests.Family family, Path history) {
    RunLog.install(System.getProperty("distfs.log"));
    List<String> sent = new ArrayList<>();
    try {
      for (long round = 0; ; round++) {
        sent.clear();
        serve(family, round % 3 == 2 ? new UserMapping.SquashRoot() : UserMapping.none(), sent);
      }
    } catch (RuntimeException | Error finding) {
      try {
        Files.write(history, sent);
      } catch (IOException e) {
        finding.addSuppressed(e);
      }
      VERDICTS.add(Optional.of(finding));
    }
  }

  private static void serve(
      ArbitraryRequests.Family family, UserMapping mapping, List<String> sent) {
    Simulator simulator =
        new Simulator(1, new Simulator.Jitter(0, 0), Simulation.PATIENCE, new Trace(null));
    Path directory = Simulation.temporaryDirectory();
    long carrier = Thread.currentThread().threadId();
    try {
      simulator.run(
          () -> {
            var requests =
                new ArbitraryRequests(
                    new SimulatedNetwork(simulator, 0, true), directory, family, mapping, carrier);
            while (sent.size() < INPUTS_PER_SERVER) {
              CompletableFuture<byte[]> next = new CompletableFuture<>();
              simulator.after(0, () -> next.complete(nextInput()));
              sent.add(HexFormat.of().formatHex(next.join()));
              Errno _ = requests.send(next.join());
              if (sent.size() == INPUTS_PER_SERVER) {
                requests.verify();
              }
              // Both queues have locks that Jazzer's thread takes, so only the carrier may use
              // them.
              if (sent.size() < INPUTS_PER_SERVER) {
                simulator.after(0, () -> VERDICTS.add(Optional.empty()));
              }
            }
          });
      VERDICTS.add(Optional.empty());
    } finally {
      Cluster.delete(directory);
    }
  }

  private static byte[] nextInput() {
    try {
      return INPUTS.take();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("the simulator was interrupted", e);
    }
  }
}
