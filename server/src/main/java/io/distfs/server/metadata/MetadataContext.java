package io.distfs.server.metadata;

import io.distfs.server.cluster.ReportBoard;
import io.distfs.server.raft.RaftEngine;
import io.distfs.shared.fs.Timestamp;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * What all metadata services of a server work with. Its creator owns the parts.
 *
 * @param readers bounded pool of platform threads for reads of the store
 * @param keepAlives another one: behind many reads, sessions would seem unresponsive
 * @param session the session timeout, until the servers have agreed on one
 */
public record MetadataContext(
    RaftEngine raft,
    MetadataState state,
    ReportBoard board,
    Executor readers,
    Executor keepAlives,
    Supplier<Timestamp> clock,
    LongSupplier nanoClock,
    Duration session) {
  public MetadataContext {
    if (!session.isPositive()) {
      throw new IllegalArgumentException("session time-out of " + session);
    }
  }

  /** A gate with a queue and read barriers of its own, whose reads run on that pool. */
  public ReadGate newReadGate(Executor pool) {
    return new ReadGate(raft, state::snapshot, pool, nanoClock);
  }
}
