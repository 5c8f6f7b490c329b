package io.distfs.server.metadata;

import io.distfs.server.cluster.ReportBoard;
import io.distfs.server.raft.RaftEngine;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.sizing.Hardware;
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

  /** A gate with a queue and read barriers of its own, whose reads run on {@link #readers}. */
  public ReadGate newQueryGate() {
    return newReadGate(readers, Hardware.sizes().queryThreads());
  }

  /** The same on the one thread of {@link #keepAlives}. */
  public ReadGate newKeepAliveGate() {
    return newReadGate(keepAlives, 1);
  }

  private ReadGate newReadGate(Executor executor, int threads) {
    return new ReadGate(
        raft, new ReadPool(state::snapshot, executor, threads, nanoClock), nanoClock);
  }
}
