package io.distfs.mount.adapter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ProcReadsTest {
  private static final Duration SHORT = Duration.ofMillis(1);
  private static final Duration LONG = Duration.ofSeconds(30);

  @TempDir private Path proc;

  @Test
  void aBlockedSubjectTakesOneThreadAndIsReadAgainAfterwards() {
    CompletableFuture<String> exec = new CompletableFuture<>();
    AtomicInteger begun = new AtomicInteger();
    Supplier<String> read =
        () -> {
          begun.incrementAndGet();
          return exec.join();
        };

    for (int i = 0; i < 2 * ProcReads.THREADS_MAX; i++) {
      assertThat(ProcReads.within(SHORT, proc, read, "late")).isEqualTo("late");
    }
    assertThat(ProcReads.within(LONG, proc.resolve("other"), () -> "read", "late"))
        .isEqualTo("read");
    await().until(() -> begun.get() == 1);

    exec.complete("read");
    await().until(() -> ProcReads.within(LONG, proc, read, "late").equals("read"));
  }
}
