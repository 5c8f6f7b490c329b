package io.distfs.server.raft;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.util.Endpoint;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * From which entry on the log is needed by followers that were sent a snapshot, until they have
 * caught up. Without it they would need the next snapshot too. Thread-safe.
 */
final class LogPins {
  /** Heartbeats continue during a transfer, so by then the follower is gone. */
  private static final long SILENT_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

  private final Map<Endpoint, Pin> pins = new ConcurrentHashMap<>();

  private record Pin(long index, long heardNanos) {}

  void sending(Endpoint follower, Object request) {
    if (request instanceof InstallSnapshotRequest install) {
      pins.put(follower, new Pin(install.getMeta().getLastIncludedIndex(), System.nanoTime()));
    }
  }

  /** The follower has responded to a request. */
  void responded(Endpoint follower, Object request) {
    if (request instanceof AppendEntriesRequest append && !pins.isEmpty()) {
      pins.computeIfPresent(
          follower,
          (_, pin) ->
              append.getPrevLogIndex() + append.getEntriesCount() >= append.getCommittedIndex()
                  ? null
                  : new Pin(Math.max(pin.index, append.getPrevLogIndex()), System.nanoTime()));
    }
  }

  void failed(Endpoint follower, Object request) {
    if (request instanceof InstallSnapshotRequest) {
      pins.remove(follower);
    }
  }

  /** The first entry to keep; {@link Long#MAX_VALUE} if none is pinned. */
  long lowest() {
    pins.values().removeIf(pin -> System.nanoTime() - pin.heardNanos > SILENT_NANOS_MAX);
    return pins.values().stream().mapToLong(Pin::index).min().orElse(Long.MAX_VALUE);
  }
}
