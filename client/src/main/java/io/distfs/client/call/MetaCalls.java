package io.distfs.client.call;

import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Query;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Questions and changes, to the leader; as {@link ServerCalls}, with which they begin. */
public interface MetaCalls {
  /**
   * A command for the replicated log. Fails with {@link InTheWayException} too, where leases are
   * taken.
   */
  CompletableFuture<Outcome> mutate(HostPort to, Command command, Duration deadline);

  /** A question to the namespace. */
  CompletableFuture<Answer> query(HostPort to, Query query, Duration deadline);

  /** Internal: see {@link LeaseCalls#recallReaders}. Ends with false if that was not possible. */
  default CompletableFuture<Boolean> recallReaders(HostPort to, List<InodeId> inodes) {
    return CompletableFuture.completedFuture(false);
  }
}
