package io.distfs.shared.status;

import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.health.ClusterSummary;
import io.distfs.shared.health.Health;
import io.distfs.shared.health.HealthCheck;
import io.distfs.shared.health.HealthCode;
import io.distfs.shared.health.HealthReport;
import io.distfs.shared.health.Liveness;
import io.distfs.shared.health.Observations;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.maintenance.MaintenanceStatus;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.transport.ClusterRpcs;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.MonitoringRpcs;
import io.distfs.shared.transport.Rpc;
import io.distfs.shared.wire.Empty;
import io.distfs.shared.wire.SummaryCodec;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Asks one server for a summary whose counts and findings agree, for the command line and the
 * dashboard. Thread-safe.
 *
 * @param server sends a request to that server and returns the response; throws FsException
 */
public record SummaryQuery(BiFunction<MessageKind, ByteBuffer, ByteBuffer> server) {
  /** The codes that follow from a leader's state alone. */
  private static final Set<String> STATE_CODES =
      Stream.of(
              HealthCode.SERVER_DOWN,
              HealthCode.SERVER_STARTING,
              HealthCode.METADATA_DISK_FULL,
              HealthCode.QUORUM_AT_RISK,
              HealthCode.BLOCKS_UNCOUNTED,
              HealthCode.BLOCKS_LOST,
              HealthCode.BLOCKS_LAST_COPY,
              HealthCode.BLOCKS_DEGRADED,
              HealthCode.UPGRADE_PENDING,
              HealthCode.MOUNT_UNRESPONSIVE)
          .map(HealthCode::name)
          .collect(Collectors.toUnmodifiableSet());

  /**
   * The server's view, whether it leads or not.
   *
   * @throws FsException EAGAIN if it gained or lost the leadership meanwhile
   */
  public ClusterSummary ask() {
    SummaryCodec.Response response = askIfSupported(MonitoringRpcs.HEALTH, Empty.MESSAGE);
    if (response == null) {
      return assemble(null);
    }
    ClusterSummary summary = response.summary();
    return summary == null ? assemble(response.health()) : summary;
  }

  /**
   * An older server sends each part from another moment. So the state is fetched last, and the
   * findings that follow from it replace those that the server sent.
   *
   * @param sent null if the server reports no health
   */
  private ClusterSummary assemble(@Nullable HealthReport sent) {
    boolean wasLeaderless = sent != null && sent.has(HealthCode.NO_LEADER);
    MaintenanceStatus work = wasLeaderless || sent == null ? MaintenanceStatus.UNKNOWN : work();
    ClusterState state = send(ClusterRpcs.CLUSTER, Empty.MESSAGE);
    if (!state.hasLeader()) {
      return new ClusterSummary(state, List.of(), Health.evaluate(state, List.of(), polls(state)));
    }
    if (sent == null) {
      return ClusterSummary.of(state, work().activities());
    }
    if (wasLeaderless) {
      throw new FsException(Errno.EAGAIN, "server " + state.answering() + " has just been elected");
    }
    Stream<HealthCheck> ofState =
        Health.evaluate(state, List.of(), Observations.NONE).checks().stream();
    Stream<HealthCheck> others =
        sent.checks().stream().filter(check -> !STATE_CODES.contains(check.code()));
    HealthReport health = new HealthReport(Stream.concat(ofState, others).toList());
    return new ClusterSummary(state, work.activities(), health, work.storage());
  }

  private static Observations polls(ClusterState state) {
    Set<ServerId> unreachable =
        state.map().servers().stream()
            .map(ServerInfo::id)
            .filter(id -> Liveness.of(state, id) == Liveness.DEAD)
            .collect(Collectors.toSet());
    return new Observations(List.of(), unreachable, Set.of(), Duration.ZERO, 0, 0);
  }

  private MaintenanceStatus work() {
    MaintenanceStatus status = askIfSupported(MonitoringRpcs.ACTIVITIES, true);
    return status == null ? MaintenanceStatus.UNKNOWN : status;
  }

  private <Q, R> @Nullable R askIfSupported(Rpc<Q, R> rpc, Q request) {
    try {
      return send(rpc, request);
    } catch (FsException e) {
      if (e.errno() != Errno.EOPNOTSUPP) {
        throw e;
      }
      return null;
    }
  }

  private <Q, R> R send(Rpc<Q, R> rpc, Q request) {
    return rpc.decodeResponse(server.apply(rpc.kind(), rpc.encodeRequest(request)));
  }
}
