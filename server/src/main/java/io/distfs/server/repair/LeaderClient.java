package io.distfs.server.repair;

import io.distfs.shared.message.LostCopies;
import java.util.concurrent.CompletableFuture;

/**
 * What a server asks and tells the current leader about its replicas. Every call has a deadline.
 * Thread-safe.
 */
public interface LeaderClient {
  /** Reports missing or damaged replicas. Completes when their rows say so. */
  CompletableFuture<Void> reportBad(LostCopies replicas);

  /**
   * Reports replicas that their rows do not list. Completes when the leader has queued the report.
   */
  CompletableFuture<Void> reportStrays(LostCopies replicas);

  /** A log index that the leader had applied within the last seconds. */
  CompletableFuture<Long> appliedIndex();
}
