package io.distfs.shared.transport;

import java.util.concurrent.CompletableFuture;

/**
 * The future of a call, or one derived from it. A plain future would not tell the call that its
 * caller has cancelled a derived one. Thread-safe.
 */
final class CallFuture<T> extends CompletableFuture<T> {
  private final Runnable onCancel;

  CallFuture(Runnable onCancel) {
    this.onCancel = onCancel;
  }

  @Override
  public <U> CompletableFuture<U> newIncompleteFuture() {
    return new CallFuture<>(onCancel);
  }

  @Override
  public boolean cancel(boolean mayInterruptIfRunning) {
    onCancel.run();
    return super.cancel(mayInterruptIfRunning);
  }
}
