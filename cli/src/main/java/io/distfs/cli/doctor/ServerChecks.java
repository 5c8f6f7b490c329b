package io.distfs.cli.doctor;

import io.distfs.cli.doctor.Findings.Code;
import io.distfs.client.machine.ServersHere;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.error.Reasons;
import io.distfs.shared.message.ClusterState;
import java.io.IOException;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks the reachability, version and clock of servers, and of the other members that they list.
 * Confined to one thread.
 */
final class ServerChecks {

  private static final long SKEW_MILLIS_MAX = 2_000;

  private final Function<HostPort, ServerProbe.Result> probe;
  private final Findings findings;
  private final Set<HostPort> tried = new HashSet<>();
  private final Map<HostPort, ServerProbe.Result> results = new LinkedHashMap<>();

  ServerChecks(Function<HostPort, ServerProbe.Result> probe, Findings findings) {
    this.probe = probe;
    this.findings = findings;
  }

  /** Returns the results of the servers that responded. */
  Map<HostPort, ServerProbe.Result> run(Collection<HostPort> configured, String ownVersion) {
    // Local servers first: they vouch for the keys of the others.
    probeAll(configured.stream().filter(ServersHere::isHere));
    probeAll(configured.stream());
    probeAll(states().flatMap(this::membersNotReached));
    results.forEach(
        (server, result) -> {
          findings.check(
              "server " + server + ": version", () -> version(server, result.state(), ownVersion));
          findings.check("server " + server + ": clock", () -> clock(server, result.skewMillis()));
        });
    return results;
  }

  private Stream<ClusterState> states() {
    return results.values().stream().map(ServerProbe.Result::state);
  }

  private Stream<ClusterState> sameCluster(ClusterState state) {
    return states().filter(other -> other.map().cluster().equals(state.map().cluster()));
  }

  private Stream<HostPort> membersNotReached(ClusterState state) {
    return state.map().servers().stream()
        .filter(
            member -> sameCluster(state).noneMatch(other -> other.answering().equals(member.id())))
        .map(ServerInfo::address);
  }

  // In parallel, so that unreachable servers cost one timeout together.
  private void probeAll(Stream<HostPort> servers) {
    Map<HostPort, Future<ServerProbe.Result>> probes = new LinkedHashMap<>();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      servers
          .filter(tried::add)
          .forEach(server -> probes.put(server, threads.submit(() -> probe.apply(server))));
    }
    probes.forEach(
        (server, done) ->
            findings.check("server " + server + ": reachability", () -> collect(server, done)));
  }

  private void collect(HostPort server, Future<ServerProbe.Result> done) {
    if (done.state() == Future.State.SUCCESS) {
      results.put(server, done.resultNow());
    } else {
      findings.critical(
          Code.SERVER_UNREACHABLE,
          "server " + server + ": " + Reasons.of(done.exceptionNow()).replace(server + ": ", ""),
          "check that it runs, that TCP port "
              + server.port()
              + " is open, and that this machine and user are authorized");
    }
  }

  private void version(HostPort server, ClusterState state, String ownVersion) throws IOException {
    String version =
        sameCluster(state)
            .flatMap(each -> each.reports().stream())
            .map(ClusterState.Member::report)
            .filter(report -> report.server().equals(state.answering()))
            .map(report -> report.program().version())
            .findFirst()
            .orElseThrow(() -> new IOException("no leader reports it"));
    if (!version.equals(ownVersion)) {
      findings.warning(
          Code.VERSION_MISMATCH,
          "server %s runs %s, and this machine has %s"
              .formatted(server, version.isEmpty() ? "an unknown version" : version, ownVersion),
          "install the same version everywhere: see docs/operations/upgrade.md");
    }
  }

  private void clock(HostPort server, @Nullable Long skewMillis) throws IOException {
    if (skewMillis == null) {
      throw new IOException("this machine's key is scoped, so the server does not report it");
    }
    if (Math.abs(skewMillis) > SKEW_MILLIS_MAX) {
      findings.warning(
          Code.CLOCK_SKEW,
          "the clock of server %s is %d s %s this machine's"
              .formatted(
                  server, Math.abs(skewMillis) / 1000, skewMillis > 0 ? "ahead of" : "behind"),
          "run NTP on both: 'timedatectl set-ntp true'");
    }
  }
}
