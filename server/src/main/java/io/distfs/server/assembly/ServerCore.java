package io.distfs.server.assembly;

import io.distfs.server.ServerAssembly;
import io.distfs.server.cluster.DataFolder;
import io.distfs.server.cluster.DiskWatch;
import io.distfs.server.cluster.ReportBoard;
import io.distfs.server.maintenance.MaintenanceService;
import io.distfs.server.metadata.MetadataState;
import io.distfs.server.raft.RaftMember;
import io.distfs.server.rebuild.DamageWatch;
import io.distfs.server.security.Whereabouts;
import io.distfs.server.task.TaskRunner;
import io.distfs.server.tier.Orders;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.http.Route;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.metrics.Metrics;
import io.distfs.shared.transport.Lane;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.PeerRpc;
import io.distfs.shared.transport.RpcClient;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/** What the services of one server share. {@link ServerAssembly} owns and closes all of it. */
record ServerCore(
    ServerSettings settings,
    ServerParts parts,
    DataFolder folder,
    DiskWatch dataDisk,
    DamageWatch damage,
    MetadataState state,
    RaftMember raft,
    Whereabouts peers,
    PeerRpc rpc,
    ReportBoard board,
    ServerPools pools,
    MaintenanceService maintenance,
    TaskRunner tasks,
    Metrics metrics,
    Map<String, Route> routes)
    implements Orders {
  ServerId id() {
    return folder.self().id();
  }

  LiveSettings live() {
    return settings.live().get();
  }

  @Override
  public CompletableFuture<ByteBuffer> call(
      ServerId server, MessageKind kind, RpcClient.Outgoing request, Duration limit) {
    HostPort address = peers.address(server);
    if (address == null) {
      request.payload().close();
      return CompletableFuture.failedFuture(
          new FsException(Errno.EHOSTDOWN, "server " + server + " is not in the cluster"));
    }
    Lane lane = request.payload().bytes() == 0 ? Lane.CONTROL : Lane.BULK;
    return rpc.call(address, lane, kind, request, limit)
        .thenApply(
            reply -> {
              reply.payload().close();
              return reply.header();
            });
  }

  void exportMaintenance(String activity, LongSupplier bytes) {
    metrics.totals(
        "maintenance_bytes_total",
        "Data that background work has processed.",
        List.of("activity"),
        out -> out.add((double) bytes.getAsLong(), activity));
  }
}
