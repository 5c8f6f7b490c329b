package io.distfs.shared.key;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The keys a cluster knows. Thread-safe, and quick: asked at each connection. */
@FunctionalInterface
public interface KeyDirectory {
  /** Whose key it is, or null where the cluster does not know it (yet, or any more). */
  @Nullable KeyHolder holder(KeyId key);

  /**
   * Completes when this directory has every key that the cluster had at the call; fails, within
   * seconds, if that cannot be made sure. A server that has just started, or lags, has fewer.
   */
  default CompletableFuture<Void> awaitCurrent() {
    return CompletableFuture.completedFuture(null);
  }
}
