package io.distfs.client.admin;

import io.distfs.client.machine.ServersHere;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.inspect.DiskSurvey;
import io.distfs.shared.maintenance.DiskRequest;
import io.distfs.shared.maintenance.JobProgress;
import io.distfs.shared.maintenance.JobRequest;
import io.distfs.shared.maintenance.MaintenanceStatus;
import io.distfs.shared.message.ServerRequest;
import io.distfs.shared.store.StoreRequest;
import io.distfs.shared.transport.AdminRpcs;
import io.distfs.shared.transport.MonitoringRpcs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * Starts and watches background work, for the command line; not part of the supported API.
 * Thread-safe; every call blocks for a bounded time.
 */
public final class MaintenanceClient {
  private final AdminClient client;

  /** Over a client that stays the caller's. */
  public MaintenanceClient(AdminClient client) {
    this.client = client;
  }

  /** Starts or polls a job, over the admin socket of a server on this machine. */
  public JobProgress poll(JobRequest request) {
    return client.askSocket(AdminRpcs.MAINTAIN, request);
  }

  /** Sends a command for a disk the same way. */
  public JobProgress changeDisk(DiskRequest request) {
    return client.askSocket(AdminRpcs.DISK_ADMIN, request);
  }

  /** Starts or polls a command for a store the same way. */
  public JobProgress changeStore(StoreRequest.Numbered request) {
    return client.askSocket(AdminRpcs.STORE_ADMIN, request);
  }

  /** The disks of all servers. */
  public DiskSurvey disks() {
    return client.disks();
  }

  /**
   * Whether a server of the cluster has an admin socket on this machine that the caller may use.
   */
  public boolean hasAdminSocket() {
    return adminSockets().findAny().isPresent();
  }

  /** Those of the running servers on this machine that this user may use. */
  Stream<Path> adminSockets() {
    return client.clusterState().map().servers().stream()
        .map(ServerInfo::address)
        .filter(ServersHere::isHere)
        .flatMap(this::adminSocket);
  }

  private Stream<Path> adminSocket(HostPort server) {
    try {
      String socket = client.clusterState(server).local().adminSocket();
      return socket.isEmpty()
          ? Stream.empty()
          : Stream.of(Path.of(socket)).filter(Files::isWritable);
    } catch (FsException _) {
      return Stream.empty(); // it is down
    }
  }

  /** What a drain would move; an FsException with the reason if it is impossible. */
  public ServerRequest.DrainEstimate estimateDrain(ServerId server) {
    return client
        .askSocket(AdminRpcs.SERVER_ADMIN, new ServerRequest.EstimateDrain(server))
        .orElseThrow(() -> new FsException(Errno.EBADMSG, "the leader sent no drain estimate"));
  }

  /** Has the leader carry out a request about a server. It may be repeated after EAGAIN. */
  public void change(ServerRequest request) {
    var _ = client.askSocket(AdminRpcs.SERVER_ADMIN, request);
  }

  /** What the leader is working on. */
  public MaintenanceStatus status() {
    return client.askLeader(MonitoringRpcs.ACTIVITIES, true);
  }
}
