package io.distfs.server.raft;

import java.util.concurrent.CompletableFuture;

/**
 * Holds back the followers' responses while JRaft begins a change of voters. JRaft probes a new
 * voter first and only then waits for a response that shows it to be up to date. A promoted learner
 * is up to date already: if its one response came in between, the change would hang until the next
 * log entry. Thread-safe.
 */
final class ReplyGate {
  private volatile CompletableFuture<Void> opened = CompletableFuture.completedFuture(null);

  /** Responses to the requests that are sent during the action are delivered after it. */
  void closeDuring(Runnable action) {
    CompletableFuture<Void> ended = new CompletableFuture<>();
    opened = ended;
    try {
      action.run();
    } finally {
      ended.complete(null);
    }
  }

  <T> CompletableFuture<T> pass(CompletableFuture<T> response) {
    CompletableFuture<Void> gate = opened;
    return gate.isDone() ? response : gate.thenCompose(_ -> response);
  }
}
