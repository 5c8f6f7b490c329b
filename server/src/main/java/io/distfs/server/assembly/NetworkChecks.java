package io.distfs.server.assembly;

import io.distfs.server.raft.LeaderWatchdog;
import io.distfs.server.setup.AddressWatch;
import io.distfs.server.task.TaskLane;
import io.distfs.server.task.TaskSpec;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.transport.Identity;
import io.distfs.shared.transport.RpcClient;
import java.util.HashMap;
import java.util.Map;

/** Schedules the checks for network faults that leave a server running but useless. Stateless. */
final class NetworkChecks {
  private NetworkChecks() {}

  static void schedule(ServerCore core, ServerNetwork network, Closing closing) {
    if (core.settings().listenOn().isLoopbackAddress()) {
      return;
    }
    RpcClient probes =
        closing.add(
            "probe client",
            network.client(Identity.server(core.folder().map().cluster(), core.id())));
    TaskLane checks = closing.add("network checks", core.tasks().lane("distfs-network"));
    checks.repeat(
        TaskSpec.fromStart("watchdog", LeaderWatchdog.PERIOD),
        new LeaderWatchdog(core.raft(), probes, () -> followers(core)));
    checks.repeat(
        TaskSpec.fromStart("address", AddressWatch.PERIOD),
        new AddressWatch(core.settings().address(), () -> core.raft().leader() != null));
  }

  private static Map<ServerId, HostPort> followers(ServerCore core) {
    Map<ServerId, HostPort> followers = new HashMap<>();
    for (ClusterState.Member member : core.board().members()) {
      ServerId server = member.report().server();
      HostPort address = core.peers().address(server);
      if (member.alive() && address != null && !server.equals(core.id())) {
        followers.put(server, address);
      }
    }
    return followers;
  }
}
