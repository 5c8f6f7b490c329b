package io.distfs.server.monitor;

import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import io.distfs.shared.health.ClusterEvent;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.json.JsonFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The content of {@code events.json}, which keeps the history across restarts. Immutable.
 *
 * @param cluster whose history it is: a recovery makes a new cluster in the same data directory
 */
public record EventFile(int version, String cluster, List<ClusterEvent> events) {
  private static final int VERSION = 1;
  private static final Logger LOG = LoggerFactory.getLogger(EventFile.class);

  /** Empty if the file is missing or unusable; the other servers have the events too. */
  static List<ClusterEvent> load(Path file, ClusterId cluster) {
    try {
      EventFile stored = Files.exists(file) ? JsonFile.read(file, EventFile.class) : null;
      return stored != null
              && stored.version == VERSION
              && stored.cluster.equals(cluster.toString())
          ? stored.events
          : List.of();
    } catch (FsException e) {
      LOG.warn("this server's copy of the event history is discarded: {}", e.detail());
      return List.of();
    }
  }

  static void save(Path file, ClusterId cluster, List<ClusterEvent> events) {
    try {
      JsonFile.write(file, new EventFile(VERSION, cluster.toString(), events));
    } catch (IOException e) {
      LOG.warn("{} cannot be written, so it lacks the newest events: {}", file, Reasons.of(e));
    }
  }
}
