package io.distfs.shared.transport;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.shared.cache.LruMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntFunction;

/**
 * The {@link Lane#BULK} connections to one server. One event loop at each end limits a connection,
 * so another is opened when all have a backlog. It is used only once it is ready: a server that
 * refuses it fails no call. Thread-safe.
 */
final class BulkConnections {
  /** With so many spans or chunks in flight, a connection has a backlog. */
  static final int BACKLOG_CALLS = 4;

  /** More than a server receives at once, so only abandoned uploads are evicted. */
  private static final int FLOWS_MAX = 8192;

  private final int connectionsMax;
  private final IntFunction<ClientConnection> byIndex;
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private final Map<Flow, ClientConnection> flows = new LruMap<>(FLOWS_MAX, LruMap.Use.ACCESS);

  /**
   * @param byIndex always gives the same connection for an index
   */
  BulkConnections(int connectionsMax, IntFunction<ClientConnection> byIndex) {
    this.connectionsMax = connectionsMax;
    this.byIndex = byIndex;
  }

  ClientConnection choose(PendingCall call) {
    Flow flow = call.message().flow();
    if (connectionsMax == 1 || (flow.equals(Flow.NONE) && call.kind() == MessageKind.BLOCK_PIECE)) {
      return byIndex.apply(0);
    }
    lock.lock();
    try {
      return call.isOneWay()
          ? flows.computeIfAbsent(flow, _ -> leastBusy())
          : Objects.requireNonNullElseGet(flows.remove(flow), this::leastBusy);
    } finally {
      lock.unlock();
    }
  }

  private ClientConnection leastBusy() {
    ClientConnection best = byIndex.apply(0);
    for (int i = 1; i < connectionsMax && best.isReady() && best.calls() >= BACKLOG_CALLS; i++) {
      ClientConnection other = byIndex.apply(i);
      if (!other.isReady()) {
        other.open();
        break;
      }
      if (other.calls() < best.calls()) {
        best = other;
      }
    }
    return best;
  }
}
