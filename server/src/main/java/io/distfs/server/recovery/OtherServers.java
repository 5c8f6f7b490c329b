package io.distfs.server.recovery;

import io.distfs.server.cluster.DataFolder;
import io.distfs.server.security.PeerClient;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.runtime.Futures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** What {@code recover} checks with the other servers before it changes anything. Stateless. */
public final class OtherServers {
  /** A lost packet or a slow handshake must not pass for a lost server. */
  private static final int ATTEMPTS = 3;

  private static final Duration PAUSE = Duration.ofMillis(500);

  /** A server that is out keeps its vote if fewer would remain. */
  private static final int VOTERS_MIN = 3;

  private OtherServers() {}

  /**
   * Returns if too few of the others respond for a quorum.
   *
   * @return the servers that do not respond
   * @throws FsException EBUSY if there is a quorum, with this server or without it, or a recovered
   *     cluster
   */
  public static List<ServerInfo> requireMinority(DataFolder folder, Recovery.Roster roster)
      throws InterruptedException {
    ClusterMap map = roster.map();
    List<ServerInfo> silent = new ArrayList<>(map.servers());
    silent.removeIf(server -> server.id().equals(folder.self().id()));
    int others = silent.size();
    try (PeerClient peers = new PeerClient(folder.layout(), map.cluster())) {
      for (int attempt = 0; attempt < ATTEMPTS && !silent.isEmpty(); attempt++) {
        Thread.sleep(PAUSE.multipliedBy(attempt));
        Map<ServerInfo, CompletableFuture<ClusterState>> asked = new LinkedHashMap<>();
        silent.forEach(server -> asked.put(server, peers.state(server.address())));
        asked.forEach(
            (server, response) -> {
              if (responds(server, response)) {
                silent.remove(server);
              }
            });
        int responding = others - silent.size();
        Set<ServerId> present = new HashSet<>(Set.of(folder.self().id()));
        map.servers().stream()
            .filter(server -> !silent.contains(server))
            .forEach(server -> present.add(server.id()));
        if (responding > 0
            && roster.voters().stream()
                .allMatch(voters -> isMajority(present, voters, roster.out()))) {
          throw quorum("%d of the %d other servers respond".formatted(responding, others));
        }
      }
    }
    return List.copyOf(silent);
  }

  /** An absent voter that is out may have lost its vote after the end of this server's log. */
  private static boolean isMajority(
      Set<ServerId> present, Set<ServerId> voters, Set<ServerId> out) {
    long remaining =
        voters.stream().filter(id -> present.contains(id) || !out.contains(id)).count();
    return 2 * voters.stream().filter(present::contains).count()
        > Math.max(Math.min(VOTERS_MIN, voters.size()), remaining);
  }

  private static boolean responds(ServerInfo server, CompletableFuture<ClusterState> response) {
    ServerId leader;
    try {
      leader = Futures.join(response, OtherServers::translate).leader();
    } catch (FsException e) {
      Errno errno = e.errno();
      if (errno == Errno.ESTALE) {
        throw new FsException(
            Errno.EBUSY,
            "this cluster has been recovered already: run 'distfs-server recover --join %s'"
                .formatted(server.address()),
            e);
      }
      // It runs, and has removed this server's key or cannot check it.
      return errno == Errno.EACCES || errno == Errno.EAGAIN;
    }
    // The membership may have changed while this server was off: a leader settles it.
    if (leader != null) {
      throw quorum("%s reports that server %s leads".formatted(server.address(), leader));
    }
    return true;
  }

  private static FsException quorum(String evidence) {
    return new FsException(
        Errno.EBUSY,
        "the quorum is not lost (%s). This server needs no recovery: start it as usual"
            .formatted(evidence));
  }

  /**
   * The cluster of a server, if it was recovered from that of the data directory.
   *
   * @throws FsException EINVAL if it is another one, EHOSTDOWN if the server does not respond
   */
  public static ClusterState successor(DataFolder folder, HostPort server) {
    ClusterId old = folder.map().cluster();
    try (PeerClient member = new PeerClient(folder.layout(), old)) {
      Throwable failure = Futures.awaitFailure(member.state(server));
      if (failure == null) {
        throw new FsException(
            Errno.EINVAL,
            "%s belongs to the same cluster: start this server as usual".formatted(server));
      }
      FsException e = translate(failure);
      if (e.errno() == Errno.EPROTO) {
        throw new FsException(
            Errno.EINVAL,
            "the cluster of %s was not recovered from this server's, %s".formatted(server, old),
            e);
      }
      if (e.errno() != Errno.ESTALE) {
        throw e;
      }
    }
    try (PeerClient visitor = new PeerClient(folder.layout(), null)) {
      return Futures.join(visitor.state(server), OtherServers::translateForVisitor);
    }
  }

  private static FsException translateForVisitor(Throwable cause) {
    FsException e = translate(cause);
    return e.errno() == Errno.EACCES
        ? new FsException(
            Errno.EACCES,
            "the recovered cluster has replaced this server or removed its key: move the data directory away and run 'distfs-server join'",
            e)
        : e;
  }

  private static FsException translate(Throwable cause) {
    return Futures.asFsException(cause, Errno.EIO, "asking a server: " + cause);
  }
}
