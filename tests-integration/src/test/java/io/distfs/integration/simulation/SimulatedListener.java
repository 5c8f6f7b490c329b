package io.distfs.integration.simulation;

import io.distfs.shared.transport.Listener;
import io.distfs.shared.transport.Reception;
import io.distfs.shared.transport.RpcMetrics;

/** A listening socket with the event loop on which its handlers run. */
final class SimulatedListener implements Listener {
  final SimulatedProcess process;
  final EventLoop loop;
  private final SimulatedNetwork network;

  private Reception reception;
  private boolean isClosed;

  SimulatedListener(SimulatedNetwork network, SimulatedProcess process, Reception reception) {
    this.network = network;
    this.process = process;
    this.loop = new EventLoop(process, "server-net");
    this.reception = reception;
  }

  Reception reception() {
    return reception;
  }

  boolean isOpen() {
    return !isClosed && !process.hasEnded();
  }

  @Override
  public void receive(Reception next) {
    reception = next;
    network.connections().stream()
        .filter(connection -> connection.isAcceptedBy(this))
        .forEach(Connection::closeByServer);
  }

  @Override
  public void measureWith(RpcMetrics metrics) {
    // Its metrics are those of the real connections.
  }

  @Override
  public void close() {
    isClosed = true;
    network.closeAbandoned();
  }
}
