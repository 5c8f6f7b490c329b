package io.distfs.server.monitor;

import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.health.Liveness;
import io.distfs.shared.health.Observations;
import io.distfs.shared.health.Vitals;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.ServerObservation;
import io.distfs.shared.message.ServerStatus;
import io.distfs.shared.runtime.Futures;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.transport.MonitoringRpcs;
import io.distfs.shared.transport.RpcClient;
import io.distfs.shared.wire.Empty;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The result of asking all servers for their vitals at once. Immutable.
 *
 * @param responds for each server that was asked
 */
record VitalsPoll(List<Observations.Polled> vitals, Map<ServerId, Boolean> responds) {
  /** Where no server was asked. */
  static final VitalsPoll NONE = new VitalsPoll(List.of(), Map.of());

  /** Polls the servers of a state, and waits at most this long for them. */
  static VitalsPoll take(ClusterState state, Supplier<Vitals> own, RpcClient rpc, Duration limit) {
    Map<ServerId, CompletableFuture<Observations.Polled>> polls = new TreeMap<>();
    for (ServerInfo server : state.map().servers()) {
      long asked = Scheduler.current().millis();
      CompletableFuture<Vitals> response =
          server.id().equals(state.answering())
              ? CompletableFuture.completedFuture(own.get())
              : rpc.question(server.address(), MonitoringRpcs.VITALS, Empty.MESSAGE, limit);
      polls.put(
          server.id(),
          response.thenApply(
              told ->
                  new Observations.Polled(server.id(), told, asked, Scheduler.current().millis())));
    }
    List<Observations.Polled> vitals = new ArrayList<>();
    Map<ServerId, Boolean> responds = new TreeMap<>();
    polls.forEach(
        (server, poll) -> {
          Throwable failure = Futures.awaitFailure(poll);
          if (failure == null) {
            vitals.add(poll.resultNow());
          }
          responds.put(server, failure == null);
        });
    return new VitalsPoll(vitals, responds);
  }

  Set<ServerId> unreachable() {
    return responds.entrySet().stream()
        .filter(each -> !each.getValue())
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }

  /** A state in which this poll stands in for the reports that are missing. */
  ClusterState addTo(ClusterState state) {
    List<ServerObservation> observations = new ArrayList<>();
    for (ServerObservation each : state.local().observations()) {
      boolean hasReport = Liveness.of(state, each.server()) == Liveness.REPORTING;
      observations.add(
          new ServerObservation(
              each.server(),
              each.host(),
              hasReport ? null : responds.get(each.server()),
              each.slowParts()));
    }
    ClusterState observed = state.withObservations(observations);
    ClusterState.Local local = state.local();
    return new ClusterState(
        state.map(),
        state.answering(),
        state.leader(),
        state.reports(),
        new ClusterState.Local(
            local.level(),
            local.plan(),
            local.adminSocket(),
            local.repair(),
            local.keyed(),
            local.waiting(),
            local.awaited(),
            local.servers().stream().map(status -> matching(status, observed)).toList(),
            observations));
  }

  /** The voters are counted by their status, which must not contradict the count of servers. */
  private static ServerStatus matching(ServerStatus status, ClusterState state) {
    boolean isAlive = Liveness.of(state, status.server()).isAlive();
    if (status.state() == ServerStatus.State.OUT || status.isUp() == isAlive) {
      return status;
    }
    return new ServerStatus(
        status.server(),
        isAlive ? ServerStatus.State.UP : ServerStatus.State.SILENT,
        status.voter());
  }
}
