package io.distfs.integration.coherence;

import io.distfs.integration.harness.Interruption;
import io.distfs.integration.harness.ServerProcess;
import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.TestCluster;
import io.distfs.integration.harness.TestMount;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Has a crowd work on three mounts of three servers, with one {@link Trouble} a minute: {@code
 * TroublesMain FOLDER FIRST_ROUND ROUNDS}. Ends with 1 if anything was wrong. Needs root, and a
 * network that nobody else uses.
 */
final class TroublesMain {
  private static final Duration ROUND = Duration.ofMinutes(1);
  private static final Duration BEFORE_TROUBLE = Duration.ofSeconds(5);

  /** What a crash may cost. */
  private static final long LOST_NANOS = 2_000_000_000L;

  /** Four callers in a row for the lock of one folder, each behind names that kernels believe. */
  private static final Duration QUEUEING = Duration.ofSeconds(8);

  private static final String VICTIM = "on mount 3";

  /** When a trouble began, and when it was over. */
  private record Span(long fromNanos, long toNanos) {}

  private TroublesMain() {}

  public static void main(String[] arguments)
      throws InterruptedException, ExecutionException, TimeoutException {
    Path folder = Path.of(arguments[0]);
    long first = Long.parseLong(arguments[1]);
    Shell.ok(List.of("ip", "link", "set", "lo", "up"));
    boolean isRight = true;
    try (TestCluster cluster = TestCluster.start(folder, 3);
        TestMount one = TestMount.of(cluster, folder.resolve("one"));
        TestMount two = TestMount.remote(cluster, folder.resolve("two"))) {
      for (long round = first; round < first + Long.parseLong(arguments[2]); round++) {
        try (TestMount three =
            TestMount.inGroup(Interruption.GROUP, cluster, folder.resolve("three" + round))) {
          isRight &= play(round, cluster.leader(), List.of(one, two, three));
        }
      }
    }
    System.exit(isRight ? 0 : 1);
  }

  private static boolean play(long round, ServerProcess leader, List<TestMount> mounts)
      throws InterruptedException, ExecutionException, TimeoutException {
    Trouble trouble = Trouble.of(round);
    Roster roster = new Roster();
    try (ExecutorService thread = Executors.newSingleThreadExecutor()) {
      Future<Span> happening =
          thread.submit(
              () -> {
                roster.begun.get(1, TimeUnit.MINUTES);
                Thread.sleep(BEFORE_TROUBLE);
                long from = System.nanoTime();
                trouble.happen(leader, mounts.getLast(), roster);
                return new Span(from, System.nanoTime());
              });
      List<Notes> notes =
          Crowd.run(mounts.stream().map(TestMount::point).toList(), round, ROUND, roster);
      return judge(round, notes, happening.get(1, TimeUnit.MINUTES));
    }
  }

  private static boolean judge(long round, List<Notes> notes, Span span) {
    Trouble trouble = Trouble.of(round);
    Duration slowest =
        Duration.ofNanos(
            notes.stream()
                .filter(one -> !one.isOf(VICTIM))
                .mapToLong(Notes::slowestNanos)
                .max()
                .orElseThrow());
    if (trouble.endsSession()) {
      notes.stream()
          .filter(one -> one.isOf(VICTIM))
          .forEach(one -> one.mayHaveLost(span.fromNanos - LOST_NANOS, span.toNanos));
    }
    Verdict verdict = Verdict.of(notes);
    long pages =
        verdict.old().stream()
            .filter(old -> trouble.leavesPages() && isOfPages(old.look(), span))
            .count();
    boolean isRight =
        verdict.old().size() == pages
            && slowest.compareTo(trouble.waitMax().plus(QUEUEING)) <= 0
            && verdict.failures().stream()
                .allMatch(failure -> trouble.endsSession() && failure.contains(VICTIM));
    System.out.printf(
        "round %d, %s: %d looks, %d old, of these %d from pages of a mount that stood still; slowest call %d ms: %s%n",
        round,
        trouble,
        verdict.looks().values().stream().mapToInt(List::size).sum(),
        verdict.old().size(),
        pages,
        slowest.toMillis(),
        isRight ? "right" : "WRONG\n" + verdict);
    return isRight;
  }

  /**
   * The kernel answers these without its mount, until that runs again:
   * docs/guide/consistency.md#stale-reads.
   */
  private static boolean isOfPages(Event look, Span span) {
    return look.call().equals("read " + VICTIM)
        && look.begunNanos() > span.fromNanos
        && look.begunNanos() < span.toNanos + LOST_NANOS;
  }
}
