package io.distfs.server.repair;

import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.LostCopies;
import io.distfs.shared.runtime.Futures;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Blocks that a server has to report to the leader, as bad or as strays. Bounded: what does not fit
 * is found again by the next scrub, read or sweep. Thread-safe.
 */
public final class ReplicaReports {
  static final int BLOCKS_MAX = 65_536;

  private static final Logger LOG = LoggerFactory.getLogger(ReplicaReports.class);

  private final ServerId self;
  private final Function<LostCopies, CompletableFuture<Void>> leader;
  private final Set<BlockId> waiting = ConcurrentHashMap.newKeySet();

  /** Reports that go to a method of {@link LeaderClient}. */
  public ReplicaReports(ServerId self, Function<LostCopies, CompletableFuture<Void>> leader) {
    this.self = self;
    this.leader = leader;
  }

  /** Queues a block. Never blocks. */
  public void report(BlockId block) {
    if (waiting.size() < BLOCKS_MAX) {
      waiting.add(block);
    }
  }

  /** Sends what is queued. What the leader does not accept stays for the next call. */
  public void flush() {
    while (!waiting.isEmpty()) {
      List<BlockId> batch = waiting.stream().limit(LostCopies.BLOCKS_MAX).toList();
      Throwable failure = Futures.awaitFailure(leader.apply(new LostCopies(self, batch)));
      if (failure != null) {
        LOG.debug("{} replicas are not reported yet: {}", waiting.size(), String.valueOf(failure));
        return;
      }
      batch.forEach(waiting::remove);
    }
  }
}
