package io.distfs.mount.adapter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.shared.proc.ProcessFiles;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ProcReadsTest {
  private static final Duration SHORT = Duration.ofMillis(1);
  private static final Duration LONG = Duration.ofSeconds(30);

  private final ProcessFiles proc = ProcessFiles.of(7);

  @Test
  void aBlockedSubjectTakesOneThreadAndIsReadAgainAfterwards() {
    CompletableFuture<String> exec = new CompletableFuture<>();
    AtomicInteger begun = new AtomicInteger();
    ProcReads.Read<String> read =
        _ -> {
          begun.incrementAndGet();
          return exec.join();
        };

    for (int i = 0; i < 2 * ProcReads.THREADS_MAX; i++) {
      assertThat(ProcReads.within(SHORT, proc, read, "late")).isEqualTo("late");
    }
    assertThat(ProcReads.within(LONG, ProcessFiles.of(8), _ -> "read", "late")).isEqualTo("read");
    await().until(() -> begun.get() == 1);

    exec.complete("read");
    await().until(() -> ProcReads.within(LONG, proc, read, "late").equals("read"));
  }
}
