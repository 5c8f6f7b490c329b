package io.distfs.server.monitor;

import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.health.ClusterEvent;
import io.distfs.shared.health.ClusterEvent.Kind;
import io.distfs.shared.health.Finding;
import io.distfs.shared.health.HealthCheck;
import io.distfs.shared.health.HealthCode;
import io.distfs.shared.health.ServerNames;
import io.distfs.shared.health.Severity;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.ServerStatus;
import io.distfs.shared.runtime.Ordered;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Turns one server's rounds of health checks into events. Which conditions hold is read from the
 * history, so a new leader goes on where the last one stopped. Pure; not thread-safe.
 */
final class EventDetector {
  private static final String OUT = "OUT";

  /** Unknown until a leader has counted the replicas. */
  private static final Set<String> COUNTED =
      Stream.of(
              HealthCode.BLOCKS_LOST,
              HealthCode.BLOCKS_LAST_COPY,
              HealthCode.BLOCKS_DEGRADED,
              HealthCode.BLOCKS_IN_ONE_DOMAIN,
              HealthCode.REPAIR_STALLED,
              HealthCode.DOMAIN_AT_RISK)
          .map(HealthCode::name)
          .collect(Collectors.collectingAndThen(Collectors.toList(), Ordered::copyOf));

  private @Nullable Map<ServerId, Server> members;
  private Set<String> changing = Set.of();
  private boolean wasLeaderless;
  private long electedTerm;

  /**
   * What a round has found.
   *
   * @param term in which this server leads; else 0
   * @param isCaughtUp whether the state is current, and not being replayed from the log
   * @param isComplete whether every server has had the time to report to this leader
   * @param polled the servers whose vitals were checked
   */
  record Round(
      long millis,
      ClusterState state,
      long term,
      boolean isCaughtUp,
      boolean isComplete,
      Set<ServerId> polled,
      List<Finding> findings) {
    boolean has(HealthCode code) {
      return findings.stream().anyMatch(finding -> finding.check().code().equals(code.name()));
    }
  }

  /** Remembered, because a removed server is in no state. */
  private record Server(String name, String host) {}

  /** The new events of a round, given the history so far. */
  List<ClusterEvent> detect(Round round, List<ClusterEvent> history) {
    List<ClusterEvent> events = new ArrayList<>(leaderless(round, history));
    if (round.isCaughtUp()) {
      events.addAll(membership(round));
    }
    ServerId self = round.state().answering();
    if (round.state().hasLeader() && round.term() > electedTerm) {
      electedTerm = round.term();
      events.add(
          event(
              round,
              Kind.ELECTED,
              "term " + electedTerm,
              self,
              new ServerNames(round.state()).of(self) + " is the leader of term " + electedTerm));
    }
    if (round.state().hasLeader() && round.isComplete()) {
      events.addAll(conditions(round, history));
    } else {
      changing = Set.of();
    }
    return events;
  }

  /** Only from the second round on: an election or a start takes less. */
  private List<ClusterEvent> leaderless(Round round, List<ClusterEvent> history) {
    boolean lasts = wasLeaderless;
    wasLeaderless = round.has(HealthCode.NO_LEADER);
    if (!lasts || !wasLeaderless) {
      return List.of();
    }
    // A server that has just started knows no term, but its history does.
    String term =
        history.stream()
            .filter(event -> event.is(Kind.ELECTED))
            .map(ClusterEvent::subject)
            .reduce("", (_, later) -> later);
    ServerId self = round.state().answering();
    if (term.isEmpty() || round.state().map().server(self) == null) {
      return List.of(); // a cluster that is being formed, or a joining server, has lost nothing
    }
    return List.of(
        event(
            round,
            Kind.LEADERLESS,
            term,
            self,
            new ServerNames(round.state()).of(self)
                + " reports: "
                + round.findings().getFirst().check().message()));
  }

  /** On every server, since the leader may be the one that is removed. */
  private List<ClusterEvent> membership(Round round) {
    ServerNames names = new ServerNames(round.state());
    Map<ServerId, Server> now = new TreeMap<>();
    for (ServerInfo server : round.state().map().servers()) {
      now.put(
          server.id(),
          new Server(names.of(server.id()), round.state().observation(server.id()).host()));
    }
    Map<ServerId, Server> before = Objects.requireNonNullElse(members, now);
    members = now;
    return Stream.concat(
            missing(round, now, before, Kind.JOINED, " has joined"),
            missing(round, before, now, Kind.REMOVED, " was removed"))
        .toList();
  }

  private static Stream<ClusterEvent> missing(
      Round round,
      Map<ServerId, Server> servers,
      Map<ServerId, Server> from,
      Kind kind,
      String words) {
    return servers.entrySet().stream()
        .filter(server -> !from.containsKey(server.getKey()))
        .map(
            server ->
                new ClusterEvent(
                    round.millis(),
                    kind.word(),
                    "server " + server.getKey(),
                    server.getKey().value(),
                    server.getValue().host(),
                    Severity.OK,
                    server.getValue().name() + words));
  }

  /** A change counts once two rounds have seen it, which keeps flapping out of the history. */
  private List<ClusterEvent> conditions(Round round, List<ClusterEvent> history) {
    Map<String, ClusterEvent> last = new HashMap<>();
    history.forEach(event -> last.put(event.subject(), event));
    Map<String, ClusterEvent> holding = holding(round);
    List<ClusterEvent> changes = new ArrayList<>();
    holding.forEach(
        (subject, event) -> {
          if (!isOnset(last.get(subject))) {
            changes.add(after(last.get(subject), event));
          }
        });
    last.forEach(
        (subject, event) -> {
          if (isOnset(event) && !holding.containsKey(subject) && wasChecked(round, event)) {
            changes.add(after(event, ending(round, event)));
          }
        });
    Set<String> seenBefore = changing;
    changing = changes.stream().map(EventDetector::change).collect(Collectors.toSet());
    return changes.stream().filter(event -> seenBefore.contains(change(event))).toList();
  }

  private static String change(ClusterEvent event) {
    return event.kind() + " " + event.subject();
  }

  private static boolean isOnset(@Nullable ClusterEvent event) {
    return event != null && event.is(Kind.RAISED, Kind.DOWN, Kind.OUT);
  }

  /** The last leader's clock may have been ahead. */
  private static ClusterEvent after(@Nullable ClusterEvent earlier, ClusterEvent event) {
    return earlier == null || earlier.millis() < event.millis()
        ? event
        : new ClusterEvent(
            earlier.millis() + 1,
            event.kind(),
            event.subject(),
            event.server(),
            event.host(),
            event.severity(),
            event.message());
  }

  private static Map<String, ClusterEvent> holding(Round round) {
    List<ClusterEvent> events = new ArrayList<>();
    for (Finding finding : round.findings()) {
      HealthCheck check = finding.check();
      ServerId server = finding.server();
      Kind kind = check.code().equals(HealthCode.SERVER_DOWN.name()) ? Kind.DOWN : Kind.RAISED;
      String subject =
          "%s %d %s".formatted(check.code(), server == null ? 0 : server.value(), finding.object());
      events.add(
          new ClusterEvent(
              round.millis(),
              kind.word(),
              subject,
              server == null ? 0 : server.value(),
              server == null ? "" : round.state().observation(server).host(),
              check.severity(),
              check.message()));
    }
    for (ServerStatus status : round.state().local().servers()) {
      if (status.state() == ServerStatus.State.OUT) {
        events.add(
            event(
                round,
                Kind.OUT,
                OUT + " " + status.server(),
                status.server(),
                new ServerNames(round.state()).of(status.server())
                    + " is out: its replicas no longer count"));
      }
    }
    return events.stream()
        .collect(Collectors.toMap(ClusterEvent::subject, event -> event, (first, _) -> first));
  }

  /** The absence of a finding ends a condition only if the round could have found it. */
  private static boolean wasChecked(Round round, ClusterEvent onset) {
    if (onset.server() == 0) {
      return !(COUNTED.contains(String.valueOf(onset.code()))
          && round.has(HealthCode.BLOCKS_UNCOUNTED));
    }
    ServerId server = new ServerId(onset.server());
    return round.state().reports().stream()
            .anyMatch(member -> member.alive() && member.report().server().equals(server))
        && (!onset.is(Kind.RAISED) || round.polled().contains(server));
  }

  private static ClusterEvent ending(Round round, ClusterEvent onset) {
    if (onset.is(Kind.RAISED)) {
      return new ClusterEvent(
          round.millis(),
          Kind.CLEARED.word(),
          onset.subject(),
          onset.server(),
          onset.host(),
          Severity.OK,
          "no longer: " + onset.message());
    }
    ServerId server = new ServerId(onset.server());
    String name = new ServerNames(round.state()).of(server);
    return onset.is(Kind.DOWN)
        ? event(round, Kind.UP, onset.subject(), server, name + " reports again")
        : event(
            round,
            Kind.IN,
            onset.subject(),
            server,
            name + " is no longer out: its replicas count again");
  }

  private static ClusterEvent event(
      Round round, Kind kind, String subject, ServerId server, String message) {
    Severity severity =
        switch (kind) {
          case LEADERLESS -> Severity.CRITICAL;
          case OUT -> Severity.WARNING;
          default -> Severity.OK;
        };
    return new ClusterEvent(
        round.millis(),
        kind.word(),
        subject,
        server.value(),
        round.state().observation(server).host(),
        severity,
        message);
  }
}
