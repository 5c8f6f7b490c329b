package io.distfs.cli.view;

import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.health.ClusterSummary;
import io.distfs.shared.health.Health;
import io.distfs.shared.health.HealthCheck;
import io.distfs.shared.health.HealthReport;
import io.distfs.shared.health.Liveness;
import io.distfs.shared.health.ServerNames;
import io.distfs.shared.inspect.Printable;
import io.distfs.shared.maintenance.Activity;
import io.distfs.shared.message.AwaitedMount;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.LevelPlan;
import io.distfs.shared.message.Program;
import io.distfs.shared.message.RepairStatus;
import io.distfs.shared.message.ServerStatus;
import io.distfs.shared.message.WaitingServer;
import io.distfs.shared.store.StorageUsage;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A cluster as the operator sees it: who leads, which servers live, whether all is well. Immutable.
 */
public final class ClusterView {
  private final ClusterState state;
  private final List<Activity> activities;
  private final ClusterSummary summary;
  private final ServerNames names;

  /** The view of one server's answer, best the leader's, with the health that it alone shows. */
  public ClusterView(ClusterState state) {
    this(ClusterSummary.of(state, List.of()));
  }

  /** The same with the background work of the cluster and the findings of {@code distfs health}. */
  public ClusterView(ClusterState state, List<Activity> activities, HealthReport health) {
    this(new ClusterSummary(state, activities, health));
  }

  /** The view of a summary. */
  public ClusterView(ClusterSummary summary) {
    this.state = summary.state();
    this.activities = summary.activities();
    this.summary = summary;
    this.names = new ServerNames(state);
  }

  /** The JSON of {@code distfs status}. */
  public Map<String, @Nullable Object> statusJson() {
    return summary.statusJson();
  }

  /** The JSON of {@code distfs servers}. */
  public List<Map<String, @Nullable Object>> serversJson() {
    return summary.serversJson();
  }

  /** What is wrong, a sentence each; empty if all is well. */
  public List<String> problems() {
    return Health.problems(summary.health());
  }

  /** {@code distfs status} for people. */
  public String statusText() {
    StringBuilder text = new StringBuilder();
    line(text, "cluster", state.map().cluster().toString());
    line(text, "epoch", Long.toString(state.map().epoch()));
    line(text, "replicas", Integer.toString(state.map().replicas()));
    line(text, "leader", leader());
    line(text, "servers", servers());
    if (summary.voters().size() < state.local().servers().size()) {
      line(text, "voters", summary.votersAliveCount() + " alive of " + summary.voters().size());
    }
    String versions = versions(state);
    if (!versions.isEmpty()) {
      line(text, "version", versions + ", level " + state.local().level() + next());
    }
    if (state.hasLeader()) {
      line(
          text,
          "blocks",
          Units.bytes(summary.usedBytes()) + " of " + Units.bytes(summary.totalBytes()) + " raw");
    }
    for (StorageUsage.OfClass each : summary.storage().classes()) {
      line(
          text,
          "class",
          "%s has %s in %s raw"
              .formatted(each.name(), Units.bytes(each.bytes()), Units.bytes(each.rawBytes())));
    }
    String copies = copies();
    if (!copies.isEmpty()) {
      line(text, "copies", copies);
    }
    for (WaitingServer waiting : state.local().waiting()) {
      line(text, "joining", WaitingView.text(waiting, names));
    }
    for (AwaitedMount mount : state.local().awaited()) {
      line(text, "awaited", AwaitedView.text(mount));
    }
    for (Activity activity : activities) {
      if (!activity.problem()) {
        line(text, activity.name(), ActivityView.text(activity));
      }
    }
    String severity = summary.health().status().word();
    line(text, "health", problems().isEmpty() ? severity : "degraded (" + severity + ")");
    for (HealthCheck check : summary.health().checks()) {
      text.append("  ").append(Health.sentence(check)).append('\n');
    }
    return text.toString();
  }

  private String servers() {
    long unknown = summary.unknownCount();
    return summary.aliveCount()
        + " alive of "
        + state.map().servers().size()
        + (unknown == 0 ? "" : ", " + unknown + " unknown");
  }

  private String leader() {
    ServerInfo leader = summary.leader();
    if (leader == null) {
      return "none";
    }
    return leader.id()
        + " at "
        + leader.address()
        + names.location(leader.id())
        + (state.hasLeader() ? "" : ", not responding");
  }

  /** A silent server may come back with what it has: nothing is copied because of it. */
  private String copies() {
    RepairView repair = repair();
    if (repair == null) {
      return state.reports().isEmpty() ? "" : "being counted";
    }
    String silent =
        state.map().servers().stream()
            .filter(this::isSilent)
            .map(server -> server.id() + names.location(server.id()))
            .collect(Collectors.joining(", "));
    return repair.text()
        + (silent.isEmpty() ? "" : ", counting those on unresponsive server " + silent);
  }

  private boolean isSilent(ServerInfo server) {
    ClusterState.Member member = summary.member(server.id());
    return summary
        .status(server)
        .map(each -> each.state() == ServerStatus.State.SILENT)
        .orElse(member != null && !member.alive());
  }

  /** {@code distfs servers} for people. */
  public String serversText() {
    TextTable table =
        new TextTable(
            "ID", "ADDRESS", "STATE", "ROLE", "USED", "TOTAL", "BLOCKS", "APPLIED", "SEEN", "HOST",
            "DOMAIN");
    for (ServerInfo server : state.map().servers()) {
      ClusterState.Member member = summary.member(server.id());
      if (member == null) {
        table.row(
            id(server),
            server.address().toString(),
            condition(server, unreported(server)),
            summary.role(server),
            "-",
            "-",
            "-",
            "-",
            state.hasLeader() ? "never" : "-",
            host(server),
            domain(server));
      } else {
        table.row(
            id(server),
            server.address().toString(),
            condition(server, condition(member, state.observation(server.id()).isSlow())),
            summary.role(server),
            Units.bytes(member.report().usedBytes()),
            Units.bytes(member.report().totalBytes()),
            Units.count(member.report().blocks()),
            Units.count(member.report().appliedIndex()),
            Units.age(member.ageMillis()) + " ago",
            host(server),
            domain(server));
      }
    }
    StringBuilder text = new StringBuilder(table.render());
    for (WaitingServer waiting : state.local().waiting()) {
      text.append(WaitingView.text(waiting, names)).append('\n');
    }
    return text.toString();
  }

  /** The versions that servers have told, newest last. */
  static String versions(ClusterState state) {
    return state.reports().stream()
        .map(member -> member.report().program())
        .filter(program -> !program.version().isEmpty())
        .sorted(Comparator.comparingInt(Program::levelHighest))
        .map(Program::version)
        .distinct()
        .collect(Collectors.joining(" and "));
  }

  /** What comes after the level there is. */
  private String next() {
    LevelPlan plan = state.local().plan();
    if (plan != null) {
      return ", rising to " + plan.level() + " at " + Instant.ofEpochSecond(plan.beginsSeconds());
    }
    return summary.levelOfAll() > state.local().level()
        ? "; 'distfs upgrade' enables the next"
        : "";
  }

  /** The server's state if it is out of service, else what its report says. */
  private String condition(ServerInfo server, String reported) {
    return summary
        .status(server)
        .filter(
            each ->
                each.state() != ServerStatus.State.UP && each.state() != ServerStatus.State.SILENT)
        .map(ClusterSummary::word)
        .orElse(reported);
  }

  private String unreported(ServerInfo server) {
    return switch (Liveness.of(state, server.id())) {
      case REPORTING, RESPONDING -> "alive";
      case DEAD -> "dead";
      case UNKNOWN -> "unknown";
    };
  }

  private static String condition(ClusterState.Member member, boolean isSlow) {
    if (!member.alive()) {
      return "dead";
    }
    if (member.report().diskFull()) {
      return "full";
    }
    if (member.report().opening()) {
      return "opening";
    }
    return isSlow ? "slow" : "alive";
  }

  /** Null if the leader does not know yet. */
  private @Nullable RepairView repair() {
    RepairStatus repair = state.local().repair();
    return repair == null ? null : new RepairView(repair);
  }

  private String host(ServerInfo server) {
    String host = state.observation(server.id()).host();
    return host.isEmpty() ? "-" : Printable.of(host);
  }

  private static String domain(ServerInfo server) {
    return server.failureDomain().isEmpty() ? "-" : Printable.of(server.failureDomain());
  }

  private static String id(ServerInfo server) {
    return server.id().toString();
  }

  private static void line(StringBuilder text, String name, String value) {
    text.append(String.format("%-9s %s%n", name, value));
  }
}
