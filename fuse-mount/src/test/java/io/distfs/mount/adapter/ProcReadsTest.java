package io.distfs.mount.adapter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.mount.adapter.PageCallers.Progress;
import io.distfs.mount.adapter.PageCallers.Sleep;
import io.distfs.mount.adapter.PageCallers.State;
import io.distfs.shared.id.InodeId;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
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
  void aCallerThatIsStuckInExecIsInspectedWithinABound() throws IOException, InterruptedException {
    Path task = Files.createDirectories(proc.resolve("7/task/7"));
    Files.writeString(task.resolve("status"), "Name:\tState: R\nState:\tD (disk sleep)\n");
    Files.writeString(task.resolve("schedstat"), "5000 0 1\n");
    List<String> guarded = List.of("stat", "wchan", "syscall");
    for (String name : guarded) {
      assertThat(new ProcessBuilder("mkfifo", task.resolve(name).toString()).start().waitFor())
          .isZero();
    }

    try (KilledCallers killed = new KilledCallers((_, _) -> {})) {
      BlockedCaller callers = new BlockedCaller(killed, proc);
      assertThat(callers.progressOf(7)).isEqualTo(new Progress(State.BLOCKED, 5000));
      assertThat(callers.sleepOf(7)).isEqualTo(Sleep.UNKNOWN);
      assertThat(callers.mayBeFaulting(7, InodeId.ROOT)).isTrue();
    } finally {
      for (String name : guarded) {
        new RandomAccessFile(task.resolve(name).toFile(), "rw").close(); // frees its reader
      }
    }
  }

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
