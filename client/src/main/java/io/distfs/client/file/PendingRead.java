package io.distfs.client.file;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Internal: a read that has begun, and may still need blocks. Any thread that can write its
 * destination may continue it, one at a time. It must be awaited in the end.
 */
@FunctionalInterface
public interface PendingRead {
  /** Does the rest on this thread, retries included, and returns the number of bytes read. */
  int await();

  /**
   * Copies what has arrived, and requests what comes next. Never blocks or throws.
   *
   * @return what has to complete before the next call, maybe on an event loop; null if only {@link
   *     #await} is left
   */
  default @Nullable CompletableFuture<Void> poll() {
    return null;
  }

  /** Whether the whole destination is filled, so that {@link #await} returns at once. */
  default boolean isFull() {
    return false;
  }
}
