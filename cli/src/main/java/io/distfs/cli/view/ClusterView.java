package io.distfs.cli.view;

import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.health.Health;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.maintenance.Activity;
import io.distfs.shared.message.AwaitedMount;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.LevelPlan;
import io.distfs.shared.message.Program;
import io.distfs.shared.message.RepairStatus;
import io.distfs.shared.message.ServerStatus;
import io.distfs.shared.message.WaitingServer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A cluster as the operator sees it: who leads, which servers live, whether all is well. Immutable.
 */
public final class ClusterView {
  private final ClusterState state;
  private final List<Activity> activities;

  /** The view of one server's answer, best the leader's. */
  public ClusterView(ClusterState state) {
    this(state, List.of());
  }

  /** The same with the background work of the cluster. */
  public ClusterView(ClusterState state, List<Activity> activities) {
    this.state = state.asOthersReachIt();
    this.activities = List.copyOf(activities);
  }

  /** What is wrong, a sentence each; empty if all is well. */
  public List<String> problems() {
    return Health.problems(state, activities);
  }

  /** {@code distfs status} for people. */
  public String statusText() {
    StringBuilder text = new StringBuilder();
    line(text, "cluster", state.map().cluster().toString());
    line(text, "epoch", Long.toString(state.map().epoch()));
    line(text, "replicas", Integer.toString(state.map().replicas()));
    ServerInfo leader = leader();
    line(text, "leader", leader == null ? "none" : leader.id() + " at " + leader.address());
    line(text, "servers", aliveCount() + " alive of " + state.map().servers().size());
    String versions = versions(state);
    if (!versions.isEmpty()) {
      line(text, "version", versions + ", level " + state.local().level() + next());
    }
    line(text, "blocks", Units.bytes(usedBytes()) + " of " + Units.bytes(totalBytes()) + " raw");
    String copies = copies();
    if (!copies.isEmpty()) {
      line(text, "copies", copies);
    }
    for (WaitingServer waiting : state.local().waiting()) {
      line(text, "joining", WaitingView.text(waiting));
    }
    for (AwaitedMount mount : state.local().awaited()) {
      line(text, "awaited", AwaitedView.text(mount));
    }
    for (Activity activity : activities) {
      if (!activity.problem()) {
        line(text, activity.name(), ActivityView.text(activity));
      }
    }
    List<String> problems = problems();
    line(text, "health", problems.isEmpty() ? "ok" : "degraded");
    problems.forEach(problem -> text.append("  ").append(problem).append('\n'));
    return text.toString();
  }

  /** A silent server may come back with what it has: nothing is copied because of it. */
  private String copies() {
    RepairView repair = repair();
    if (repair == null) {
      boolean isCounted = state.local().level() >= ClusterState.Local.REPAIRS;
      return isCounted && !state.reports().isEmpty() ? "being counted" : "";
    }
    String silent =
        state.map().servers().stream()
            .filter(this::isSilent)
            .map(ServerInfo::id)
            .map(ServerId::toString)
            .collect(Collectors.joining(", "));
    return repair.text()
        + (silent.isEmpty() ? "" : ", counting those on unresponsive server " + silent);
  }

  private boolean isSilent(ServerInfo server) {
    ClusterState.Member member = member(server.id());
    return status(server)
        .map(each -> each.state() == ServerStatus.State.SILENT)
        .orElse(member != null && !member.alive());
  }

  /** {@code distfs status --json}. */
  public Map<String, @Nullable Object> statusJson() {
    Map<String, @Nullable Object> json = new LinkedHashMap<>();
    ServerInfo leader = leader();
    json.put("cluster", state.map().cluster().toString());
    json.put("epoch", state.map().epoch());
    json.put("replicas", state.map().replicas());
    json.put("leader", leader == null ? null : leader.id().value());
    json.put("leaderAddress", leader == null ? null : leader.address().toString());
    json.put("serversAlive", aliveCount());
    json.put("servers", state.map().servers().size());
    json.put("level", state.local().level());
    json.put("levelOfAllServers", levelOfAll());
    json.put("rawTotalBytes", totalBytes());
    json.put("rawUsedBytes", usedBytes());
    RepairView repair = repair();
    json.put("repair", repair == null ? null : repair.json());
    json.put("waiting", state.local().waiting().stream().map(WaitingView::json).toList());
    json.put("awaited", state.local().awaited().stream().map(AwaitedView::json).toList());
    json.put("activities", activities.stream().map(ActivityView::json).toList());
    json.put("healthy", problems().isEmpty());
    json.put("problems", problems());
    return json;
  }

  /** {@code distfs servers} for people. */
  public String serversText() {
    TextTable table =
        new TextTable(
            "ID", "ADDRESS", "STATE", "ROLE", "USED", "TOTAL", "BLOCKS", "APPLIED", "SEEN");
    for (ServerInfo server : state.map().servers()) {
      ClusterState.Member member = member(server.id());
      if (member == null) {
        table.row(
            id(server),
            server.address().toString(),
            condition(server, "unknown"),
            role(server),
            "-",
            "-",
            "-",
            "-",
            "never");
      } else {
        table.row(
            id(server),
            server.address().toString(),
            condition(server, condition(member)),
            role(server),
            Units.bytes(member.report().usedBytes()),
            Units.bytes(member.report().totalBytes()),
            Units.count(member.report().blocks()),
            Units.count(member.report().appliedIndex()),
            Units.age(member.ageMillis()) + " ago");
      }
    }
    StringBuilder text = new StringBuilder(table.render());
    for (WaitingServer waiting : state.local().waiting()) {
      text.append(WaitingView.text(waiting)).append('\n');
    }
    return text.toString();
  }

  /** {@code distfs servers --json}. */
  public List<Map<String, @Nullable Object>> serversJson() {
    List<Map<String, @Nullable Object>> list = new ArrayList<>();
    for (ServerInfo server : state.map().servers()) {
      Map<String, @Nullable Object> json = new LinkedHashMap<>();
      json.put("id", server.id().value());
      json.put("uuid", server.uuid().toString());
      json.put("address", server.address().toString());
      json.put("role", role(server));
      json.put("weight", server.weight());
      json.put("failureDomain", server.failureDomain());
      ClusterState.Member member = member(server.id());
      json.put("alive", member != null && member.alive());
      json.put("state", status(server).map(ClusterView::word).orElse(null));
      json.put("voter", status(server).map(ServerStatus::voter).orElse(null));
      if (member != null) {
        json.put("lastSeenMillis", member.ageMillis());
        json.put("totalBytes", member.report().totalBytes());
        json.put("usedBytes", member.report().usedBytes());
        json.put("blocks", member.report().blocks());
        json.put("appliedIndex", member.report().appliedIndex());
        json.put("diskFull", member.report().diskFull());
        json.put("opening", member.report().opening());
        json.put("version", member.report().program().version());
      }
      list.add(json);
    }
    state.local().waiting().forEach(waiting -> list.add(WaitingView.json(waiting)));
    return list;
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
      return ", rising to "
          + plan.level()
          + " at "
          + Instant.ofEpochSecond(plan.beginsSeconds());
    }
    return levelOfAll() > state.local().level() ? "; 'distfs upgrade' enables the next" : "";
  }

  /** The highest level that every server knows; 0 where one is silent. */
  private int levelOfAll() {
    return state.reports().size() < state.map().servers().size()
        ? 0
        : state.reports().stream()
            .mapToInt(member -> Math.max(0, member.report().program().levelHighest()))
            .min()
            .orElse(0);
  }

  /** Empty unless a leader with self-healing has responded. */
  private Optional<ServerStatus> status(ServerInfo server) {
    return state.local().servers().stream()
        .filter(each -> each.server().equals(server.id()))
        .findFirst();
  }

  private static String word(ServerStatus status) {
    return status.state().name().toLowerCase(Locale.ROOT);
  }

  /** The server's state if it is out of service, else what its report says. */
  private String condition(ServerInfo server, String reported) {
    return status(server)
        .filter(
            each ->
                each.state() != ServerStatus.State.UP && each.state() != ServerStatus.State.SILENT)
        .map(ClusterView::word)
        .orElse(reported);
  }

  private static String condition(ClusterState.Member member) {
    if (!member.alive()) {
      return "dead";
    }
    if (member.report().diskFull()) {
      return "full";
    }
    return member.report().opening() ? "opening" : "alive";
  }

  private @Nullable ServerInfo leader() {
    ServerId leader = state.leader();
    return leader == null ? null : state.map().server(leader);
  }

  private ClusterState.@Nullable Member member(ServerId id) {
    for (ClusterState.Member member : state.reports()) {
      if (member.report().server().equals(id)) {
        return member;
      }
    }
    return null;
  }

  private String role(ServerInfo server) {
    return server.id().equals(state.leader()) ? "leader" : "follower";
  }

  /** Null if the leader does not know yet, or is older than repair. */
  private @Nullable RepairView repair() {
    RepairStatus repair = state.local().repair();
    return repair == null ? null : new RepairView(repair);
  }

  private long aliveCount() {
    return state.reports().stream().filter(ClusterState.Member::alive).count();
  }

  private long totalBytes() {
    return state.reports().stream().mapToLong(member -> member.report().totalBytes()).sum();
  }

  private long usedBytes() {
    return state.reports().stream().mapToLong(member -> member.report().usedBytes()).sum();
  }

  private static String id(ServerInfo server) {
    return server.id().toString();
  }

  private static void line(StringBuilder text, String name, String value) {
    text.append(String.format("%-10s%s%n", name, value));
  }
}
