package io.distfs.client.machine;

import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.json.JsonFile;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.message.KeyedServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The servers of other machines that this one believes, by their keys: of each cluster it has shown
 * a token to. Kept in a file, and changed as the cluster changes. Thread-safe.
 */
public final class KnownServers {
  private static final Logger LOG = LoggerFactory.getLogger(KnownServers.class);

  /** For each cluster; those used longest ago go first. */
  private static final int ALIASES_MAX = 64;

  private static final Duration LOCK_WAIT_MAX = Duration.ofSeconds(5);

  private final Path file;
  private volatile Map<String, List<Server>> clusters;
  private volatile Runnable onChange = () -> {};

  /**
   * A server as the file has it.
   *
   * @param address empty if another cluster has taken it over
   * @param key empty for an alias: a former address of the cluster, or a name that it was mounted
   *     by
   */
  public record Server(String address, String key) {}

  /** The file: servers by their cluster. */
  record Content(Map<String, List<Server>> clusters) {}

  KnownServers(Path file, Map<String, List<Server>> clusters) {
    this.file = file;
    this.clusters = clusters;
  }

  /**
   * Reads the file; knows nobody where there is none.
   *
   * @throws FsException EINVAL or EIO with the file's name
   */
  public static KnownServers load(Path file) {
    return new KnownServers(file, read(file));
  }

  private static Map<String, List<Server>> read(Path file) {
    return Files.exists(file) ? JsonFile.read(file, Content.class).clusters() : Map.of();
  }

  Map<String, List<Server>> clusters() {
    return clusters;
  }

  void onChange(Runnable listener) {
    onChange = listener;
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
  public void learn(ClusterId cluster, List<KeyedServer> servers) {
    learn(cluster, servers, List.of());
  }

  private synchronized void learn(
      ClusterId cluster, List<KeyedServer> servers, List<HostPort> seeds) {
    Map<String, List<Server>> learned = updated(clusters, cluster, servers, seeds);
    if (servers.isEmpty() || learned.equals(clusters)) {
      return;
    }
    Map<String, List<Server>> saved = new LinkedHashMap<>(clusters);
    clusters = learned; // even if the file cannot be locked
    try {
      UpdateLock.run(
          file,
          LOCK_WAIT_MAX,
          () -> {
            saved.putAll(read(file)); // other mounts of this machine write it too
            clusters = updated(saved, cluster, servers, seeds);
            JsonFile.write(file, new Content(clusters));
          });
    } catch (IOException e) {
      throw new FsException(Errno.EIO, "cannot write " + file + ": " + e, e);
    } finally {
      onChange.run();
    }
  }

  /**
   * As {@link #learn}, of a cluster that has let this machine in, where nobody waits for it: what
   * cannot be written is tried again at the next change or start.
   */
  public void follow(ClusterId cluster, List<KeyedServer> servers) {
    follow(cluster, servers, List.of());
  }

  /**
   * As {@link #follow(ClusterId, List)}, and remembers that these addresses stand for the cluster.
   */
  void follow(ClusterId cluster, List<KeyedServer> servers, List<HostPort> seeds) {
    if (!clusters.containsKey(cluster.toString())
        && servers.stream().noneMatch(server -> isServer(server.key()))) {
      return;
    }
    try {
      learn(cluster, servers, seeds);
    } catch (FsException e) {
      LOG.warn("cannot save the changed list of servers: {}", e.detail());
    }
  }

  private static Map<String, List<Server>> updated(
      Map<String, List<Server>> before,
      ClusterId cluster,
      List<KeyedServer> servers,
      List<HostPort> seeds) {
    List<Server> current =
        servers.stream()
            .map(server -> new Server(server.address().toString(), server.key().toString()))
            .toList();
    Set<String> keys = current.stream().map(Server::key).collect(Collectors.toSet());
    Set<String> aliases = new LinkedHashSet<>(seeds.stream().map(HostPort::toString).toList());
    Set<String> taken = new HashSet<>(aliases);
    current.forEach(server -> taken.add(server.address()));
    Map<String, List<Server>> after = new LinkedHashMap<>();
    before.forEach(
        (id, known) -> {
          // Recovery gives a cluster a new ID and keeps its keys.
          if (id.equals(cluster.toString())
              || known.stream().anyMatch(server -> keys.contains(server.key()))) {
            known.forEach(server -> aliases.add(server.address()));
          } else {
            after.put(
                id,
                known.stream()
                    .map(
                        server ->
                            taken.contains(server.address())
                                ? new Server("", server.key())
                                : server)
                    .toList());
          }
        });
    aliases.remove("");
    current.forEach(server -> aliases.remove(server.address()));
    after.put(
        cluster.toString(),
        Stream.concat(
                current.stream(),
                aliases.stream().limit(ALIASES_MAX).map(alias -> new Server(alias, "")))
            .toList());
    return after;
  }

  /** The current addresses of each known cluster. */
  List<List<HostPort>> addresses() {
    return clusters.values().stream().map(KnownServers::current).toList();
  }

  /** The current addresses of the one cluster that these addresses stand for; else none. */
  List<HostPort> addressesFor(List<HostPort> seeds) {
    Set<String> wanted = seeds.stream().map(HostPort::toString).collect(Collectors.toSet());
    List<List<Server>> matches =
        clusters.values().stream()
            .filter(known -> known.stream().anyMatch(server -> wanted.contains(server.address())))
            .toList();
    return matches.size() == 1 ? current(matches.getFirst()) : List.of();
  }

  private static List<HostPort> current(List<Server> known) {
    return known.stream()
        .filter(server -> !server.key().isEmpty() && !server.address().isEmpty())
        .map(server -> HostPort.parse(server.address()))
        .toList();
  }

  /** Whether the key of any known server passes a test. */
  boolean hasServer(Predicate<KeyId> test) {
    return clusters.values().stream()
        .flatMap(Collection::stream)
        .anyMatch(server -> test.test(KeyId.parse(server.key())));
  }
}
