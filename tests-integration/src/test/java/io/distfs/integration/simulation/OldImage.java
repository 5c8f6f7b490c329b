package io.distfs.integration.simulation;

import io.distfs.integration.simulation.Violation.Invariant;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.health.HealthCode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The fault of booting an old image of all servers against the bucket, while the cluster itself is
 * off. The image must report that it is behind, and leave the bucket as it is.
 */
final class OldImage {
  /** So that its scrub is overdue, and its trash and queued deletions are due. */
  static final Duration AGE = Duration.ofDays(8);

  /** More than the grace period of leaks. */
  static final Duration DAY = Duration.ofHours(25);

  /** For a check of the store, and then a round of the task that deletes. */
  static final Duration ROUND = Duration.ofSeconds(12);

  private static final Duration OUTAGE = Duration.ofSeconds(4);

  private final Cluster cluster;
  private @Nullable Step step;
  private long index;

  OldImage(Cluster cluster) {
    this.cluster = cluster;
  }

  /** Only while the founders are all its members: the others could not be formatted. */
  void take(Step taking) {
    if (cluster.hasOnlyFounders()) {
      step = taking;
      index = cluster.log.end();
    }
  }

  /** From then on data should move to the store, so that there are objects which it lacks. */
  boolean isTaken() {
    return step != null;
  }

  /** After a scrub, which the bucket records, and after which it has only needed objects. */
  void boot() {
    if (step == null) {
      return;
    }
    SimulatedBucket bucket = cluster.network.bucket;
    cluster.members().forEach(server -> server.process().pause());
    Map<String, ByteString> before = new TreeMap<>(bucket.objects);
    RunLog.note(() -> "FAULT: the image of entry " + index + " boots");
    Cluster image = cluster.imageAt(index, AGE);
    if (step.detail() % 2 == 0) {
      bucket.outages.add(Errno.EHOSTDOWN);
      Cluster.sleep(OUTAGE);
      bucket.outages.clear();
    }
    Cluster.sleep(ROUND);
    requireUnchanged(before);
    if (step.detail() % 3 == 0) {
      image.servers.forEach(SimulatedServer::kill);
      image.servers.forEach(SimulatedServer::start);
    }
    image.skip(DAY);
    Cluster.sleep(ROUND);
    requireUnchanged(before);
    Commands commands = new Commands(image, new Host("image-admin"));
    Cluster.awaitTrue(() -> isBehind(commands), "the image to report that it is behind");
    image.servers.forEach(SimulatedServer::kill);
    cluster.members().forEach(server -> server.process().resume());
  }

  static boolean isBehind(Commands commands) {
    return commands.health().stream()
        .anyMatch(check -> check.code().equals(HealthCode.CLUSTER_BEHIND_STORE.name()));
  }

  private void requireUnchanged(Map<String, ByteString> before) {
    Map<String, ByteString> now = cluster.network.bucket.objects;
    List<String> lost =
        before.keySet().stream()
            .filter(key -> !ClassChanges.isProgressRecord(key))
            .filter(key -> !Objects.equals(before.get(key), now.get(key)))
            .toList();
    if (!lost.isEmpty()) {
      throw new Violation(Invariant.DURABILITY, "an old image has deleted or overwritten " + lost);
    }
  }
}
