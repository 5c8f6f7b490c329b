package io.distfs.client.machine;

import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.transport.AdminCall;
import io.distfs.shared.transport.ClusterRpcs;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.NotLeaderException;
import io.distfs.shared.transport.Rpc;
import io.distfs.shared.transport.RpcClient;
import io.distfs.shared.wire.Empty;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * The servers of a cluster that run on this machine: over their admin sockets they take what
 * changes the cluster, from root and their own account, and have the leader do it, wherever that
 * is. Thread-safe.
 */
public final class ServersHere {
  /** Includes loading the transport in a JVM that has just started, maybe on a busy machine. */
  private static final Duration STATE_LIMIT = Duration.ofSeconds(10);

  /** The leader may have another server's address looked up first. */
  private static final Duration SOCKET_LIMIT = Duration.ofSeconds(10);

  private final RpcClient rpc;
  private final List<HostPort> servers;

  /**
   * Those among some servers of a cluster.
   *
   * @param rpc stays the caller's
   */
  public ServersHere(RpcClient rpc, List<HostPort> servers) {
    this.rpc = rpc;
    this.servers = servers.stream().filter(ServersHere::isHere).toList();
  }

  /** Whether an address is one of this machine's. */
  public static boolean isHere(HostPort server) {
    try {
      InetAddress address = InetAddress.getByName(server.host());
      return address.isLoopbackAddress()
          || address.isAnyLocalAddress()
          || NetworkInterface.getByInetAddress(address) != null;
    } catch (IOException _) {
      return false; // whoever connects to it says that nobody knows it
    }
  }

  /** Whether there is none. */
  public boolean isEmpty() {
    return servers.isEmpty();
  }

  /**
   * Refuses who may not change the cluster.
   *
   * @throws FsException EACCES, or with why none of the servers answers
   */
  void requireEntry() {
    if (servers.isEmpty()) {
      throw none();
    }
    String socket = state(servers.getFirst()).local().adminSocket();
    if (!Files.isWritable(Path.of(socket))) {
      throw new FsException(Errno.EACCES, "only root and the server's user may use " + socket);
    }
  }

  private static FsException none() {
    return new FsException(Errno.EHOSTDOWN, "no server of the cluster runs on this machine");
  }

  /**
   * Asks the cluster's leader.
   *
   * @return the header of the answer
   * @throws FsException with what is in the way
   */
  public ByteBuffer ask(MessageKind kind, ByteBuffer header) {
    FsException last = none();
    for (HostPort server : servers) {
      ClusterState state;
      try {
        state = state(server);
      } catch (FsException e) {
        last = e;
        continue;
      }
      try {
        return ask(state, kind, header);
      } catch (NotLeaderException e) {
        return askLeader(state, e, kind, header);
      }
    }
    throw last;
  }

  /** The same, with the codecs of an {@link Rpc}. */
  public <Q, R> R ask(Rpc<Q, R> type, Q request) {
    return type.decodeResponse(ask(type.kind(), type.encodeRequest(request)));
  }

  /** It is on this machine too, or the first one would have asked it. */
  private ByteBuffer askLeader(
      ClusterState state, NotLeaderException moved, MessageKind kind, ByteBuffer header) {
    ServerInfo leader = moved.leader() == null ? null : state.map().server(moved.leader());
    if (leader == null) {
      throw new FsException(Errno.EHOSTDOWN, "the cluster has no leader now", moved);
    }
    try {
      return ask(state(leader.address()), kind, header);
    } catch (NotLeaderException e) {
      throw new FsException(Errno.EAGAIN, "the leader has just changed; try again", e);
    }
  }

  private static ByteBuffer ask(ClusterState server, MessageKind kind, ByteBuffer header) {
    String socket = server.local().adminSocket();
    if (socket.isEmpty()) {
      throw new FsException(
          Errno.EOPNOTSUPP, "server " + server.answering() + "  is still starting; try again");
    }
    return AdminCall.ask(Path.of(socket), kind, header.duplicate(), SOCKET_LIMIT);
  }

  private ClusterState state(HostPort server) {
    return rpc.ask(server, ClusterRpcs.CLUSTER, Empty.MESSAGE, STATE_LIMIT);
  }
}
