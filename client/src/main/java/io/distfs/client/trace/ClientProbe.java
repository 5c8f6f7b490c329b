package io.distfs.client.trace;

import io.distfs.shared.inspect.Holder;
import io.distfs.shared.inspect.Traffic;
import io.distfs.shared.inspect.WriteMode;
import io.distfs.shared.key.Scope;
import io.distfs.shared.metrics.Metrics;
import io.distfs.shared.transport.RpcMetrics;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Reads a running client's state for monitoring. Thread-safe; never blocks. */
public interface ClientProbe {
  /** Registers the client's gauges. */
  void exportTo(Metrics metrics);

  /** Measures the client's requests from now on. */
  void measureWith(RpcMetrics metrics);

  boolean hasSession();

  boolean knowsLeader();

  boolean hasReadOnlyKey();

  /** Null unless the key is scoped. */
  @Nullable Scope scope();

  /** Whether the client holds nothing that the servers lack. */
  boolean isClean();

  /** Whether uploads are waiting for the servers to free space. */
  boolean waitsForSpace();

  /** Sends a report to the leader, which names the late session that this one waits for, if any. */
  CompletableFuture<Optional<Holder>> report(Traffic totals, WriteMode mode);
}
