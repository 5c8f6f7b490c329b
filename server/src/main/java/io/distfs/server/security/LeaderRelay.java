package io.distfs.server.security;

import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.route.Relay;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.NotLeaderException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Brings to the leader what changes the cluster, whichever server's admin socket it came over.
 * Thread-safe.
 */
public final class LeaderRelay implements Relay {
  private final AccessParts parts;

  /** Over these parts. */
  public LeaderRelay(AccessParts parts) {
    this.parts = parts;
  }

  @Override
  public ServerId self() {
    return parts.whereabouts().self();
  }

  @Override
  public boolean isLeader() {
    return parts.raft().isLeader();
  }

  @Override
  public @Nullable ServerId leader() {
    return parts.raft().leader();
  }

  @Override
  public CompletableFuture<ByteBuffer> toLeader(MessageKind kind, ByteBuffer header) {
    return passOn(parts.leaderElsewhere(), kind, header);
  }

  @Override
  public CompletableFuture<ByteBuffer> toServer(
      ServerId server, MessageKind kind, ByteBuffer header) {
    HostPort address =
        parts.state().clusterMap().server(server) == null
            ? null
            : parts.whereabouts().address(server);
    if (address == null) {
      throw new FsException(
          Errno.ENOENT, "the cluster has no server " + server + "; see 'distfs servers'");
    }
    return passOn(new AccessParts.KnownPlace(server, address), kind, header);
  }

  private CompletableFuture<ByteBuffer> passOn(
      AccessParts.@Nullable KnownPlace target, MessageKind kind, ByteBuffer header) {
    if (target != null && isHere(target.address())) {
      throw new NotLeaderException(target.server());
    }
    return parts.passOn(target, kind, header);
  }

  private static boolean isHere(HostPort server) {
    try {
      InetAddress address = InetAddress.getByName(server.host());
      return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
    } catch (IOException _) { // a name that only others know
      return false;
    }
  }
}
