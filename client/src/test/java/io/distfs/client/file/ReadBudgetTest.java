package io.distfs.client.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.client.call.BeforeWait;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(60)
class ReadBudgetTest {
  @ParameterizedTest
  @CsvSource({"true, 0", "false, 7"})
  void waitCountsAgainstTheDeadlineOnlyIfNoReadSucceeds(boolean succeeds, long countedNanos)
      throws Exception {
    AtomicLong clock = new AtomicLong();
    ReadBudget budget = new ReadBudget(clock::get);
    CompletableFuture<Void> waits = new CompletableFuture<>();
    FutureTask<Duration> second =
        new FutureTask<>(
            () -> {
              BeforeWait.run(() -> waits.complete(null));
              return budget.run(1, counted -> counted, _ -> true);
            });
    long _ =
        budget.run(
            64 << 20,
            _ -> {
              Thread _ = Thread.startVirtualThread(second);
              waits.orTimeout(30, TimeUnit.SECONDS).join();
              return clock.addAndGet(7);
            },
            _ -> succeeds);
    assertThat(second.get()).isEqualTo(Duration.ofNanos(countedNanos));
  }
}
