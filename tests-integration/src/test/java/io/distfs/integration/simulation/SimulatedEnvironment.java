package io.distfs.integration.simulation;

import io.distfs.server.InProcessCluster;
import io.distfs.server.assembly.Platform;
import io.distfs.server.assembly.ServerParts;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.transport.Identity;
import io.distfs.shared.transport.RpcClient;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** Puts one {@link InProcessCluster} on a simulated network, log and disks, without faults. */
final class SimulatedEnvironment implements InProcessCluster.Environment {
  private static final long LATENCY_NANOS = 200_000;
  private static final long FSYNC_NANOS = 500_000;

  final SimulatedNetwork network;
  private final Host clients = new Host("clients");
  private final List<SimulatedPlatform> platforms = new ArrayList<>();

  SimulatedEnvironment(Simulator simulator) {
    network = new SimulatedNetwork(simulator, LATENCY_NANOS, false);
  }

  @Override
  public List<HostPort> allocate(int servers) {
    List<ServerId> ids = IntStream.rangeClosed(1, servers).mapToObj(ServerId::new).toList();
    var log = new SimulatedLog(network, new TreeSet<>(ids), FSYNC_NANOS, (_, _) -> {});
    List<HostPort> addresses = ids.stream().map(id -> Cluster.address(id.value())).toList();
    for (HostPort address : addresses) {
      network.assign(address, new Host(address.toString()));
      var disks = new SimulatedDisks(network.simulator, "disks of " + address, FSYNC_NANOS);
      platforms.add(new SimulatedPlatform(network, log, address, disks));
    }
    return addresses;
  }

  /** A proxy, because a forwarding class would silently ignore a part that is added later. */
  @Override
  public ServerParts parts(ServerId server, ServerParts wanted) {
    SimulatedPlatform platform = platforms.get(server.value() - 1);
    return (ServerParts)
        Proxy.newProxyInstance(
            ServerParts.class.getClassLoader(),
            new Class<?>[] {ServerParts.class},
            (_, method, arguments) ->
                method.getReturnType() == Platform.class
                    ? platform
                    : method.invoke(wanted, arguments));
  }

  @Override
  public RpcClient connect() {
    return new SimulatedRpc(network, clients, Identity.client());
  }
}
