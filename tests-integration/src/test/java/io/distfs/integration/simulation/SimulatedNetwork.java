package io.distfs.integration.simulation;

import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.transport.Reception;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Who listens where, and the connections between hosts. */
final class SimulatedNetwork {
  /** As TCP_USER_TIMEOUT in the product. */
  private static final long UNACKNOWLEDGED_NANOS_MAX = 10_000_000_000L;

  private static final long RETRANSMISSION_NANOS = 200_000_000;
  private static final long NANOS_PER_BYTE = 5;

  final Simulator simulator;
  final SimulatedBucket bucket;

  /** Whether clients take their servers to be on other machines. */
  final boolean isRemote;

  final List<Tap> taps = new ArrayList<>();

  private final RandomGenerator random;
  private final long latencyNanos;
  private final Map<Integer, Host> hostsByPort = new HashMap<>();
  private final Map<HostPort, SimulatedListener> listeners = new HashMap<>();
  private final Set<Connection> connections = new LinkedHashSet<>();

  /** One direction of a connection. It keeps the order, and holds what cannot pass yet. */
  final class Pipe {
    private final Host from;
    private final Host to;
    private final Runnable onBroken;
    private final Queue<Segment> queue = new ArrayDeque<>();

    private record Segment(long dueNanos, Runnable arrival) {}

    Pipe(Host from, Host to, Runnable onBroken) {
      this.from = from;
      this.to = to;
      this.onBroken = onBroken;
    }

    void send(int bytes, Runnable arrival) {
      long nanos = latency(from, to) + bytes * NANOS_PER_BYTE;
      queue.add(new Segment(simulator.now() + nanos, arrival));
      if (queue.size() == 1) {
        simulator.after(nanos, this::deliver);
      }
    }

    private void deliver() {
      while (!queue.isEmpty() && queue.element().dueNanos <= simulator.now()) {
        if (from.reaches(to)) {
          queue.element().arrival.run();
          queue.remove();
        } else if (simulator.now() - queue.element().dueNanos < UNACKNOWLEDGED_NANOS_MAX) {
          simulator.after(RETRANSMISSION_NANOS, this::deliver);
          return;
        } else {
          queue.clear();
          onBroken.run();
          return;
        }
      }
      if (!queue.isEmpty()) {
        simulator.after(queue.element().dueNanos - simulator.now(), this::deliver);
      }
    }
  }

  SimulatedNetwork(Simulator simulator, long latencyNanos, boolean isRemote) {
    this(simulator, latencyNanos, isRemote, new SimulatedBucket());
  }

  SimulatedNetwork(
      Simulator simulator, long latencyNanos, boolean isRemote, SimulatedBucket bucket) {
    this.bucket = bucket;
    this.simulator = simulator;
    this.random = simulator.stream("latencies");
    this.latencyNanos = latencyNanos;
    this.isRemote = isRemote;
  }

  /** The socket of the administrators of the server at an address. */
  static HostPort adminSocket(HostPort server) {
    return new HostPort("admin", server.port());
  }

  /** Of one message; most are fast, and few take thirty times as long. */
  long latency(Host from, Host to) {
    long nanos =
        (long)
            (latencyNanos * (0.5 + Math.pow(random.nextDouble(), 20) * 30 + random.nextDouble()));
    long delay = from.delayNanos + to.delayNanos;
    return nanos + (delay == 0 ? 0 : random.nextLong(delay));
  }

  /** Each host has a port of its own. */
  void assign(HostPort address, Host host) {
    hostsByPort.put(address.port(), host);
  }

  @Nullable Host hostAt(HostPort address) {
    return hostsByPort.get(address.port());
  }

  SimulatedListener listen(HostPort address, SimulatedProcess process, Reception reception) {
    if (listenerAt(address) != null) {
      throw new FsException(Errno.ENXIO, "cannot listen on " + address + ": the port is in use");
    }
    SimulatedListener listener = new SimulatedListener(this, process, reception);
    listeners.put(address, listener);
    return listener;
  }

  @Nullable SimulatedListener listenerAt(HostPort address) {
    SimulatedListener listener = listeners.get(address);
    return listener != null && listener.isOpen() ? listener : null;
  }

  void opened(Connection connection) {
    connections.add(connection);
  }

  void closed(Connection connection) {
    connections.remove(connection);
  }

  List<Connection> connections() {
    return List.copyOf(connections);
  }

  /** Closes the connections of ended processes and closed listeners, as their kernels would. */
  void closeAbandoned() {
    connections().forEach(Connection::closeIfAbandoned);
  }
}
