package io.distfs.client.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(60)
class ReadBudgetTest {
  @ParameterizedTest
  @CsvSource({"true, 0", "false, 7"})
  void waitCountsAgainstTheDeadlineOnlyIfNoReadSucceeds(boolean succeeds, long countedNanos) {
    AtomicLong clock = new AtomicLong();
    Queue<Runnable> waiters = new ArrayDeque<>();
    ReadBudget budget = new ReadBudget(clock::get, waiters::add);
    CompletableFuture<Boolean> first = new CompletableFuture<>();
    var _ = budget.run(64 << 20, _ -> first, Boolean::booleanValue);
    CompletableFuture<Duration> second =
        budget.run(1, CompletableFuture::completedFuture, _ -> true);
    assertThat(second).isNotDone();

    clock.addAndGet(7);
    first.complete(succeeds);
    waiters.remove().run();

    assertThat(second).isCompletedWithValue(Duration.ofNanos(countedNanos));
  }
}
