package io.distfs.server.repair;

import io.distfs.server.cluster.ServerRoles;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.health.Health;
import io.distfs.shared.maintenance.Activity;
import io.distfs.shared.maintenance.JobProgress;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/** The lines that repair adds to {@code distfs status}. Thread-safe. */
public record RepairActivities(Repair repair, Supplier<Timestamp> clock)
    implements Supplier<List<Activity>> {
  private static final long UNKNOWN = -1;

  @Override
  public List<Activity> get() {
    RepairProgress progress = repair.progress();
    Census census = progress == null ? null : progress.census();
    if (progress == null || census == null) {
      return List.of();
    }
    List<Activity> all = new ArrayList<>();
    census.obstacles().stream()
        .filter(Obstacle::lasting)
        .distinct()
        .forEach(
            obstacle ->
                all.add(
                    new Activity(
                        "repair",
                        "repair cannot proceed: " + obstacle.reason(),
                        0,
                        UNKNOWN,
                        true)));
    long surplus = census.pendingBytes(Set.of(Priority.SURPLUS));
    if (surplus > 0) {
      all.add(moving("trim", "deleting surplus replicas", surplus, progress));
    }
    JobVerdicts verdicts = new JobVerdicts(progress, census);
    if (census.pendingBytes(Priority.REBALANCING) > 0) {
      all.add(
          moving("rebalance", verdicts.rebalance(0).detail(), progress.rebalanceBytes(), progress));
    }
    progress.cluster().nodes().forEach(node -> all.addAll(ofServer(node, verdicts)));
    if (census.inOneDomain() > 0) {
      String detail =
          "blocks with all replicas in one failure domain, or too many shards, whose loss would lose them: "
              + census.inOneDomain();
      all.add(new Activity(Health.BLOCKS_IN_ONE_DOMAIN, detail, 0, UNKNOWN, false));
    }
    all.addAll(domainWarnings(progress.cluster(), repair.parts().board().roles()));
    return List.copyOf(all);
  }

  private List<Activity> ofServer(Node node, JobVerdicts verdicts) {
    List<Activity> all = new ArrayList<>();
    if (node.state().leaving()) {
      all.add(
          new Activity(
              "remove", "server " + node.id() + " is leaving the cluster", 0, UNKNOWN, false));
    } else if (node.state().draining()) {
      JobProgress drain = verdicts.drain(node, repair::uploader);
      all.add(moving("drain", drain.detail(), drain.bytesLeft(), verdicts.progress()));
    }
    long until = node.state().quietUntilSeconds();
    if (until > clock.get().seconds()) {
      all.add(
          new Activity(
              "quiet",
              "no healing for server " + node.id() + " until " + Instant.ofEpochSecond(until),
              0,
              UNKNOWN,
              false));
    }
    return all;
  }

  private static Activity moving(String name, String detail, long bytes, RepairProgress progress) {
    long rate = progress.bytesPerSecond();
    return new Activity(
        name, detail, bytes, rate == 0 || bytes == 0 ? UNKNOWN : Math.ceilDiv(bytes, rate), false);
  }

  /** One for each of several failure domains that holds at least half of the voters. */
  static List<Activity> domainWarnings(Topology cluster, ServerRoles roles) {
    List<String> domains =
        cluster.nodes().stream()
            .filter(node -> roles.votes(node.id()))
            .map(node -> node.info().failureDomain())
            .toList();
    List<Activity> warnings = new ArrayList<>();
    for (String domain : new TreeSet<>(domains)) {
      int voters = Collections.frequency(domains, domain);
      if (!domain.isEmpty() && voters < domains.size() && 2 * voters >= domains.size()) {
        warnings.add(
            new Activity(
                "warning",
                "failure domain %s has %d of %d voters: its failure stops the cluster"
                    .formatted(domain, voters, domains.size()),
                0,
                UNKNOWN,
                false));
      }
    }
    return warnings;
  }
}
