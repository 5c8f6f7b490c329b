package io.distfs.mount.adapter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import org.junit.jupiter.api.Test;

class NotificationPoolTest {
  @Test
  void blockedTasksFillTheThreadsThenTheQueueAndAllRun() {
    CompletableFuture<Void> unblocked = new CompletableFuture<>();
    Queue<Thread> ranOn = new ConcurrentLinkedQueue<>();
    int capacity = NotificationPool.THREADS_MAX + NotificationPool.QUEUED_MAX;
    Runnable task =
        () -> {
          unblocked.join();
          ranOn.add(Thread.currentThread());
        };
    try (ExecutorService pool = NotificationPool.create("test")) {
      try {
        for (int i = 0; i < capacity; i++) {
          pool.execute(task);
        }
        assertThatThrownBy(() -> pool.execute(task)).hasMessageContaining("ETIMEDOUT");
      } finally {
        unblocked.complete(null);
      }
    }
    assertThat(ranOn).hasSize(capacity);
    assertThat(Set.copyOf(ranOn)).hasSize(NotificationPool.THREADS_MAX);
  }
}
