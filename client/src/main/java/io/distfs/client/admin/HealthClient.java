package io.distfs.client.admin;

import io.distfs.client.meta.Retry;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.health.ClusterEvent;
import io.distfs.shared.health.ClusterSummary;
import io.distfs.shared.health.HealthReport;
import io.distfs.shared.maintenance.Activity;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.runtime.RetryPolicy;
import io.distfs.shared.transport.MonitoringRpcs;
import io.distfs.shared.wire.Empty;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/** Asks a cluster for its health. Internal: not part of the supported client API. Stateless. */
public final class HealthClient {
  /**
   * One for a leader that fails meanwhile, one for a follower in the election, one for the next.
   */
  private static final int ATTEMPTS_MAX = 3;

  private static final RetryPolicy RETRIES =
      new RetryPolicy(Retry.ERRNOS, Duration.ZERO, RetryPolicy.NO_LIMIT);

  private HealthClient() {}

  /**
   * The history of events, oldest first, from the leader or without one from any server.
   *
   * @throws FsException EHOSTDOWN if no server responds
   */
  public static List<ClusterEvent> events(AdminClient client) {
    ClusterState state = client.clusterState();
    ServerInfo server = state.map().server(state.answering());
    if (server == null) {
      throw new FsException(
          Errno.EAGAIN,
          "server " + state.answering() + " has not joined yet; name another with --servers");
    }
    return client.ask(server.address(), MonitoringRpcs.EVENTS, Optional.empty());
  }

  /** The findings of {@link #summary}. */
  public static HealthReport ask(AdminClient client) {
    return summary(client).health();
  }

  /**
   * The leader's view of the cluster, or without one that of any server.
   *
   * @throws FsException EHOSTDOWN if no server responds; or why the leader sent no summary
   */
  public static ClusterSummary summary(AdminClient client) {
    return summary(
        client,
        (_, failure) -> {
          throw failure;
        });
  }

  /** As {@link #summary}, but a leader that sends only its state is a finding, not a failure. */
  public static ClusterSummary summaryOrState(AdminClient client) {
    return summary(
        client,
        (state, failure) -> {
          if (failure.errno() == Errno.EPERM) {
            throw failure; // the fault is the key's, not the cluster's
          }
          // What could not be checked must not pass for healthy.
          String detail =
              "the leader did not report its health and background work: " + failure.detail();
          return ClusterSummary.of(state, List.of(new Activity("leader", detail, 0, -1, true)));
        });
  }

  private static ClusterSummary summary(
      AdminClient client, BiFunction<ClusterState, FsException, ClusterSummary> ofFailingLeader) {
    return AdminRetries.atLeader(
        RETRIES,
        client::clusterState,
        (found, attempt) -> attempt(client, found, attempt == ATTEMPTS_MAX, ofFailingLeader),
        (_, attempt) -> attempt < ATTEMPTS_MAX);
  }

  /** Fails where another attempt may learn more; the last one settles for what it has. */
  private static ClusterSummary attempt(
      AdminClient client,
      ClusterState found,
      boolean isLast,
      BiFunction<ClusterState, FsException, ClusterSummary> ofFailingLeader) {
    ClusterSummary summary;
    try {
      summary = summaryOfSender(client, found);
    } catch (FsException e) {
      if (!isLast && Retry.isWorthwhile(e.errno())) {
        throw e;
      }
      // The state suffices to say that there is no leader.
      return found.hasLeader()
          ? ofFailingLeader.apply(found, e)
          : ClusterSummary.of(found, List.of());
    }
    if (!isLast && summary.namesAnotherLeaderThan(found)) {
      throw new FsException(Errno.EAGAIN, "another leader has been elected");
    }
    return summary;
  }

  private static ClusterSummary summaryOfSender(AdminClient client, ClusterState state) {
    ServerInfo sender = state.map().server(state.answering());
    return sender == null // it has not joined yet
        ? ClusterSummary.of(state, List.of())
        : client.ask(sender.address(), MonitoringRpcs.HEALTH, Empty.MESSAGE);
  }
}
