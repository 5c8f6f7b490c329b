package io.distfs.shared.health;

import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.maintenance.Activity;
import io.distfs.shared.message.AwaitedMount;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.RepairStatus;
import io.distfs.shared.message.ServerStatus;
import io.distfs.shared.message.WaitingServer;
import io.distfs.shared.store.StorageUsage;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Totals and JSON of a cluster's state, for the command line and the HTTP API. Immutable.
 *
 * @param health the only source of the verdict; found in this very state, or the two may disagree
 */
public record ClusterSummary(
    ClusterState state, List<Activity> activities, HealthReport health, StorageUsage storage) {

  /** Shows the servers at their advertised addresses. */
  public ClusterSummary {
    state = state.asOthersReachIt();
    activities = List.copyOf(activities);
  }

  /** With the health that a state and these activities alone show. */
  public static ClusterSummary of(ClusterState state, List<Activity> activities) {
    return new ClusterSummary(
        state, activities, Health.evaluate(state, activities, Observations.NONE));
  }

  /** Without the storage classes. */
  public ClusterSummary(ClusterState state, List<Activity> activities, HealthReport health) {
    this(state, activities, health, StorageUsage.UNKNOWN);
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
    json.put("leaderHost", leader == null ? null : host(leader.id()));
    json.put("serversAlive", aliveCount());
    json.put("serversUnknown", unknownCount());
    json.put("servers", state.map().servers().size());
    json.put("votersAlive", voters().isEmpty() ? null : votersAliveCount());
    json.put("voters", voters().isEmpty() ? null : voters().size());
    json.put("level", state.local().level());
    json.put("levelOfAllServers", levelOfAll());
    json.put("rawTotalBytes", totalBytes());
    json.put("rawUsedBytes", usedBytes());
    json.put("inlineBytes", storage.isKnown() ? storage.inlineBytes() : null);
    json.put(
        "classes",
        storage.isKnown()
            ? storage.classes().stream().map(StorageUsage.OfClass::json).toList()
            : null);
    RepairStatus repair = state.local().repair();
    json.put("repair", repair == null ? null : json(repair));
    json.put("waiting", state.local().waiting().stream().map(this::json).toList());
    json.put("awaited", state.local().awaited().stream().map(ClusterSummary::json).toList());
    json.put("activities", activities.stream().map(ClusterSummary::json).toList());
    List<String> problems = Health.problems(health);
    json.put("healthy", problems.isEmpty());
    json.put("problems", problems);
    json.put("health", health.json());
    return json;
  }

  /** {@code distfs servers --json}. */
  public List<Map<String, @Nullable Object>> serversJson() {
    List<Map<String, @Nullable Object>> list = new ArrayList<>();
    for (ServerInfo server : state.map().servers()) {
      Map<String, @Nullable Object> json = new LinkedHashMap<>();
      json.put("id", server.id().value());
      json.put("uuid", server.uuid().toString());
      json.put("address", server.address().toString());
      json.put("host", host(server.id()));
      json.put("role", role(server));
      json.put("weight", server.weight());
      json.put("failureDomain", server.failureDomain());
      ClusterState.Member member = member(server.id());
      json.put("alive", isAlive(server.id()));
      json.put("responds", state.observation(server.id()).responds());
      json.put("slow", state.observation(server.id()).isSlow());
      json.put("state", status(server).map(ClusterSummary::word).orElse(null));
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
    state.local().waiting().forEach(waiting -> list.add(json(waiting)));
    return list;
  }

  /** The highest feature level that all servers support; 0 if one has not reported. */
  public int levelOfAll() {
    return state.reports().size() < state.map().servers().size()
        ? 0
        : state.reports().stream()
            .mapToInt(member -> Math.max(0, member.report().program().levelHighest()))
            .min()
            .orElse(0);
  }

  /** The leader's classification of a server. */
  public Optional<ServerStatus> status(ServerInfo server) {
    return state.local().servers().stream()
        .filter(each -> each.server().equals(server.id()))
        .findFirst();
  }

  /** The name of a state. */
  public static String word(ServerStatus status) {
    return status.state().name().toLowerCase(Locale.ROOT);
  }

  /** The leader, if one is known. */
  public @Nullable ServerInfo leader() {
    ServerId leader = state.leader();
    return leader == null ? null : state.map().server(leader);
  }

  /**
   * Whether this is the view of a follower whose leader was elected after an earlier state. It says
   * that the leader does not respond, but that one has yet to be asked.
   */
  public boolean namesAnotherLeaderThan(ClusterState earlier) {
    ServerId leader = state.leader();
    return leader != null && !state.hasLeader() && !leader.equals(earlier.leader());
  }

  /** A server's last report. */
  public ClusterState.@Nullable Member member(ServerId id) {
    return Liveness.member(state, id);
  }

  /** Leader, follower, or learner for a server without a vote. */
  public String role(ServerInfo server) {
    if (server.id().equals(state.leader())) {
      return "leader";
    }
    return status(server).map(ServerStatus::voter).orElse(true) ? "follower" : "learner";
  }

  /** The voters; empty unless a leader that reports them has responded. */
  public List<ServerStatus> voters() {
    return state.local().servers().stream().filter(ServerStatus::voter).toList();
  }

  /** The number of voters that are up. */
  public long votersAliveCount() {
    return voters().stream().filter(ServerStatus::isUp).count();
  }

  /** Whether a server is known to run. */
  public boolean isAlive(ServerId id) {
    return Liveness.of(state, id).isAlive();
  }

  /** The number of servers that have not been checked, and so are neither alive nor dead. */
  public long unknownCount() {
    return state.map().servers().stream()
        .filter(server -> Liveness.of(state, server.id()) == Liveness.UNKNOWN)
        .count();
  }

  /** The number of servers known to be alive. */
  public long aliveCount() {
    return state.map().servers().stream().filter(server -> isAlive(server.id())).count();
  }

  private @Nullable String host(ServerId id) {
    String host = state.observation(id).host();
    return host.isEmpty() ? null : host;
  }

  /** Raw capacity. */
  public long totalBytes() {
    return state.reports().stream().mapToLong(member -> member.report().totalBytes()).sum();
  }

  /** Raw space in use. */
  public long usedBytes() {
    return state.reports().stream().mapToLong(member -> member.report().usedBytes()).sum();
  }

  private Map<String, @Nullable Object> json(WaitingServer waiting) {
    Map<String, @Nullable Object> json = new LinkedHashMap<>();
    ServerId replaces = waiting.replaces();
    json.put("id", waiting.server().value());
    json.put("address", waiting.address().toString());
    json.put("host", host(waiting.server()));
    json.put("role", "joining");
    json.put("alive", waiting.reason() != WaitingServer.Reason.START);
    json.put("replaces", replaces == null ? null : replaces.value());
    json.put("waitsFor", waiting.reason().name().toLowerCase(Locale.ROOT).replace('_', '-'));
    return json;
  }

  private static Map<String, @Nullable Object> json(AwaitedMount mount) {
    Map<String, @Nullable Object> json = new LinkedHashMap<>();
    json.put("session", mount.session().value());
    json.put("mount", new String(mount.name().toByteArray(), StandardCharsets.UTF_8));
    json.put("lateMillis", mount.lateMillis());
    return json;
  }

  private static Map<String, @Nullable Object> json(Activity activity) {
    Map<String, @Nullable Object> json = new LinkedHashMap<>();
    json.put("name", activity.name());
    json.put("detail", activity.detail());
    json.put("bytesLeft", activity.bytesLeft());
    json.put("secondsLeft", activity.secondsLeft() < 0 ? null : activity.secondsLeft());
    return json;
  }

  private static Map<String, Long> json(RepairStatus status) {
    Map<String, Long> json = new LinkedHashMap<>();
    json.put("blocksWithoutCopy", status.withoutCopy());
    json.put("blocksWithOneCopy", status.withOneCopy());
    json.put("blocksWithFewerCopies", status.withFewerCopies());
    json.put("bytesToCopy", status.bytesToCopy());
    json.put("bytesPerSecond", status.bytesPerSecond());
    return json;
  }
}
