package io.distfs.server.security;

import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.json.JsonFile;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.message.KeyedServer;
import io.distfs.shared.runtime.Scheduler;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The servers as this one has last heard of them, for as long as its own state does not tell:
 * before it has any, where it was off while others came, and after a crash, when the state begins
 * with what was on disk. Kept in a file. Thread-safe.
 */
public final class Neighbours {
  private static final Logger LOG = LoggerFactory.getLogger(Neighbours.class);

  private final ReentrantLock lock = Scheduler.current().newLock();
  private final Path file;
  private volatile List<KeyedServer> servers;

  /** A server as the file has it. */
  record Line(int server, String address, String key) {}

  /** The file. */
  record Content(List<Line> servers) {}

  private Neighbours(Path file, List<KeyedServer> servers) {
    this.file = file;
    this.servers = servers;
  }

  /**
   * Reads the file; none are known where there is none.
   *
   * @throws FsException EINVAL or EIO with the file's name
   */
  public static Neighbours load(Path file) {
    return new Neighbours(file, Files.exists(file) ? read(file) : List.of());
  }

  private static List<KeyedServer> read(Path file) {
    try {
      return JsonFile.read(file, Content.class).servers().stream()
          .map(
              line ->
                  new KeyedServer(
                      new ServerId(line.server()),
                      HostPort.parse(line.address()),
                      KeyId.parse(line.key())))
          .toList();
    } catch (IllegalArgumentException e) {
      throw new FsException(Errno.EINVAL, file + " is damaged: " + e.getMessage(), e);
    }
  }

  /** The last known address of a server, or null. */
  public @Nullable HostPort address(ServerId server) {
    return servers.stream()
        .filter(each -> each.server().equals(server))
        .map(KeyedServer::address)
        .findFirst()
        .orElse(null);
  }

  /** Those that were heard of last. */
  public List<KeyedServer> servers() {
    return servers;
  }

  /**
   * What a server of the cluster says of all of them: it replaces what was known.
   *
   * @return whether that was something else
   * @throws FsException EIO if it cannot be written
   */
  public boolean learn(List<KeyedServer> said) {
    lock.lock();
    try {
      if (said.equals(servers)) {
        return false;
      }
      write(file, said);
      servers = List.copyOf(said);
      return true;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Of these the state tells from now on. What was heard of them may be older, such as a key that
   * was stolen and replaced.
   */
  void forget(Set<ServerId> known) {
    lock.lock();
    try {
      servers = servers.stream().filter(server -> !known.contains(server.server())).toList();
    } finally {
      lock.unlock();
    }
  }

  /** What the state tells of all of them now. */
  void keep(List<KeyedServer> told) {
    lock.lock();
    try {
      try {
        boolean _ = learn(told);
      } catch (FsException e) { // a full disk stops no server
        LOG.warn("cannot save the changed list of servers: {}", e.detail());
      }
    } finally {
      lock.unlock();
    }
  }

  /** Makes the file of a server that is about to begin. */
  public static void write(Path file, List<KeyedServer> said) {
    List<Line> lines =
        said.stream()
            .map(
                each ->
                    new Line(
                        each.server().value(), each.address().toString(), each.key().toString()))
            .toList();
    try {
      JsonFile.write(file, new Content(lines));
    } catch (IOException e) {
      throw new FsException(Errno.EIO, "cannot write " + file + ": " + e, e);
    }
  }
}
