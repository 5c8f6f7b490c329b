package io.distfs.cli.view;

import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.LevelPlan;
import io.distfs.shared.message.Program;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What {@code distfs upgrade} has set off. Immutable.
 *
 * @param state of the cluster, as its leader told it afterwards
 * @param plan the leader's answer
 * @param zone in which people read times
 */
public record UpgradeView(ClusterState state, LevelPlan plan, ZoneId zone) {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("d MMMM 'at' HH:mm", Locale.ENGLISH);

  /** For people. */
  public String text() {
    List<String> laggards = laggards();
    if (!laggards.isEmpty()) {
      return "Upgrade these first: " + String.join(", ", laggards) + "\n";
    }
    String servers =
        state.map().servers().size() == 1
            ? "The server runs "
            : "All " + state.map().servers().size() + " servers run ";
    String version = ClusterView.versions(state);
    if (plan.level() <= state.local().level()) {
      return servers + version + ", and all its features are enabled.\n";
    }
    String time = TIME.format(Instant.ofEpochSecond(plan.beginsSeconds()).atZone(zone));
    return servers
        + version
        + ". Its new features will be enabled on "
        + time
        + ", or at once with --now; until then you can roll back.\n";
  }

  /** For programs. */
  public Map<String, @Nullable Object> json() {
    Map<String, @Nullable Object> json = new LinkedHashMap<>();
    json.put("level", state.local().level());
    json.put("nextLevel", plan.level());
    json.put("beginsSeconds", plan.beginsSeconds());
    json.put("upgradeFirst", laggards());
    return json;
  }

  /** Servers that keep others, which know more, from beginning. */
  public List<String> laggards() {
    int highest =
        state.reports().stream()
            .mapToInt(member -> member.report().program().levelHighest())
            .max()
            .orElse(0);
    boolean isWaiting = plan.level() <= state.local().level() && highest > plan.level();
    return state.reports().stream()
        .filter(member -> isWaiting && !member.report().program().knows(highest))
        .map(this::described)
        .toList();
  }

  private String described(ClusterState.Member member) {
    ServerInfo server = state.asOthersReachIt().map().server(member.report().server());
    Program program = member.report().program();
    return "server %s%s%s"
        .formatted(
            member.report().server(),
            server == null ? "" : " at " + server.address(),
            program.version().isEmpty() ? "" : " (" + program.version() + ")");
  }
}
