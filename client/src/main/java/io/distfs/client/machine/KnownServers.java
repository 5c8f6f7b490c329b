package io.distfs.client.machine;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.json.JsonFile;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.message.KeyedServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The servers of other machines that this one believes, by their keys: of each cluster it has shown
 * a token to. Kept in a file, and changed as the cluster changes. Thread-safe.
 */
public final class KnownServers {
  private static final Logger LOG = LoggerFactory.getLogger(KnownServers.class);

  private final Path file;
  private volatile Map<String, List<Server>> clusters;

  /** A server as the file has it. */
  public record Server(String address, String key) {}

  /** The file: servers by their cluster. */
  record Content(Map<String, List<Server>> clusters) {}

  private KnownServers(Path file, Map<String, List<Server>> clusters) {
    this.file = file;
    this.clusters = clusters;
  }

  /**
   * Reads the file; knows nobody where there is none.
   *
   * @throws FsException EINVAL or EIO with the file's name
   */
  public static KnownServers load(Path file) {
    return new KnownServers(
        file, Files.exists(file) ? JsonFile.read(file, Content.class).clusters() : Map.of());
  }

  /** Whether this machine knows no server at all. */
  public boolean isEmpty() {
    return clusters.isEmpty();
  }

  /** Whether a key is that of a server. */
  public boolean isServer(KeyId key) {
    String text = key.toString();
    return clusters.values().stream()
        .flatMap(Collection::stream)
        .anyMatch(server -> server.key().equals(text));
  }

  /**
   * What a cluster says of its servers: it replaces what was known of them.
   *
   * @throws FsException EIO if it cannot be written; it is known until this process ends all the
   *     same
   */
  public synchronized void learn(ClusterId cluster, List<KeyedServer> servers) {
    List<Server> said =
        servers.stream()
            .map(server -> new Server(server.address().toString(), server.key().toString()))
            .toList();
    if (said.isEmpty() || said.equals(clusters.get(cluster.toString()))) {
      return;
    }
    Map<String, List<Server>> all = new LinkedHashMap<>(clusters);
    all.put(cluster.toString(), said);
    clusters = all;
    try {
      JsonFile.write(file, new Content(all));
    } catch (IOException e) {
      throw new FsException(Errno.EIO, "cannot write " + file + ": " + e, e);
    }
  }

  /**
   * As {@link #learn}, of a cluster that has let this machine in, where nobody waits for it: what
   * cannot be written is tried again later.
   */
  public void follow(ClusterId cluster, List<KeyedServer> servers) {
    if (!clusters.containsKey(cluster.toString())) {
      return;
    }
    try {
      learn(cluster, servers);
    } catch (FsException e) {
      LOG.warn("cannot save the changed list of servers: {}", e.detail());
    }
  }
}
