package io.distfs.client.call;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class BackgroundTest {
  @Test
  void taskThatStartsAnotherDuringTheCloseEndsQuietly() throws InterruptedException {
    assertThat(
            uncaught(
                background -> {
                  background.close();
                  background.execute(() -> {});
                }))
        .isNotDone();
  }

  @Test
  void rejectionBeforeTheCloseIsNotHidden() throws InterruptedException {
    var full = new RejectedExecutionException("another pool is full");

    assertThat(
            uncaught(
                _ -> {
                  throw full;
                }))
        .isCompletedWithValue(full);
  }

  /** Runs a task to its end. The result is what its thread has died of, if anything. */
  private static CompletableFuture<Throwable> uncaught(Consumer<Background> task)
      throws InterruptedException {
    CompletableFuture<Throwable> uncaught = new CompletableFuture<>();
    CompletableFuture<Thread> thread = new CompletableFuture<>();
    ThreadFactory threads =
        Thread.ofVirtual().uncaughtExceptionHandler((_, e) -> uncaught.complete(e)).factory();
    try (Background background = new Background(threads)) {
      background.execute(
          () -> {
            thread.complete(Thread.currentThread());
            task.accept(background);
          });
      assertThat(thread.join().join(Duration.ofSeconds(10))).isTrue();
    }
    return uncaught;
  }

  @Test
  void taskThatFindsNoThreadBeginsOnceThereIsOne() {
    AtomicInteger asked = new AtomicInteger();
    ThreadFactory scarce =
        task -> {
          if (asked.incrementAndGet() < 3) {
            throw new OutOfMemoryError("unable to create native thread");
          }
          return Thread.ofVirtual().unstarted(task);
        };
    try (Background background = new Background(scarce)) {
      CompletableFuture<Void> done = CompletableFuture.runAsync(() -> {}, background);
      assertThat(done).succeedsWithin(Duration.ofSeconds(10));
    }
    assertThat(asked).hasValue(3);
  }

  @Test
  void taskThatRanAlthoughItsThreadWasRefusedRunsNoSecondTime() {
    AtomicInteger asked = new AtomicInteger();
    AtomicInteger runs = new AtomicInteger();
    CompletableFuture<Void> again = new CompletableFuture<>();
    ThreadFactory refusing =
        task -> {
          if (asked.incrementAndGet() == 1) {
            task.run();
            throw new OutOfMemoryError("unable to create native thread");
          }
          return Thread.ofVirtual()
              .unstarted(
                  () -> {
                    task.run();
                    again.complete(null);
                  });
        };
    try (Background background = new Background(refusing)) {
      background.execute(runs::incrementAndGet);
      assertThat(again).succeedsWithin(Duration.ofSeconds(10));
    }
    assertThat(runs).hasValue(1);
  }
}
