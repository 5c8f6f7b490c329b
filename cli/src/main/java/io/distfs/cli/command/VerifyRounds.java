package io.distfs.cli.command;

import io.distfs.cli.view.VerifyView;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import io.distfs.shared.message.VerifyReport;
import io.distfs.shared.runtime.Futures;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Lets all servers check themselves at once, again and again until they did so at the same log
 * index: only then can their states be compared. Confined to one thread.
 *
 * @param check asks one server; called on threads of its own
 * @param nanos a clock like {@link System#nanoTime}
 */
record VerifyRounds(Function<HostPort, VerifyReport> check, LongSupplier nanos) {
  /** No round begins later than so long after the first; how long one takes is up to the state. */
  static final Duration BEGIN_MAX = Duration.ofSeconds(5);

  /** Between two rounds: checks of a small state would otherwise keep the servers busy. */
  private static final Duration PAUSE = Duration.ofMillis(50);

  /** The last round; an earlier one where it found a problem, which the next might not show. */
  VerifyView ask(List<HostPort> servers) throws InterruptedException {
    long begin = nanos.getAsLong();
    VerifyView view = round(servers);
    while (!view.hasProblems()
        && !view.compared()
        && nanos.getAsLong() - begin < BEGIN_MAX.toNanos()) {
      Thread.sleep(PAUSE);
      view = round(servers);
    }
    return view;
  }

  private VerifyView round(List<HostPort> servers) {
    VerifyView view = new VerifyView();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      Map<HostPort, CompletableFuture<VerifyReport>> answers = new LinkedHashMap<>();
      for (HostPort server : servers) {
        answers.put(server, CompletableFuture.supplyAsync(() -> check.apply(server), threads));
      }
      answers.forEach((server, answer) -> add(server, answer, view));
    }
    return view;
  }

  private static void add(
      HostPort server, CompletableFuture<VerifyReport> answer, VerifyView view) {
    try {
      view.answered(server, Futures.join(answer));
    } catch (FsException failure) {
      view.failed(server, Reasons.of(failure));
    }
  }
}
