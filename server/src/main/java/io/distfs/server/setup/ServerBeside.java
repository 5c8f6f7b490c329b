package io.distfs.server.setup;

import io.distfs.server.security.PeerClient;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.key.NodeKey;
import io.distfs.shared.message.AdminAnswer;
import io.distfs.shared.message.AdminRequest;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.EnrolReply;
import io.distfs.shared.message.ServerWish;
import io.distfs.shared.transport.AdminCall;
import io.distfs.shared.transport.AdminRpcs;
import io.distfs.shared.transport.ClusterRpcs;
import io.distfs.shared.transport.Identity;
import io.distfs.shared.transport.NettyRpcClient;
import io.distfs.shared.transport.NotLeaderException;
import io.distfs.shared.transport.ServerTrust;
import io.distfs.shared.wire.Empty;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A server that runs on this machine, and lets others in for root, and for its own account: only
 * they can enter its folder, where its admin socket is. Immutable.
 *
 * @param address where it is asked who it is
 */
public record ServerBeside(HostPort address) implements Entry {

  private static final HostPort USUAL = HostPort.parse("127.0.0.1");
  private static final Duration QUESTION_MAX = Duration.ofSeconds(3);
  private static final Duration ADMISSION_MAX = Duration.ofSeconds(12);

  /**
   * The one at the usual port; null if there is none, or not for this account.
   *
   * @param own where the joining server listens, which cannot admit itself
   */
  public static @Nullable ServerBeside find(HostPort own) {
    if (own.equals(USUAL)) {
      return null;
    }
    try {
      String socket = state(USUAL).local().adminSocket();
      return !socket.isEmpty() && Files.isWritable(Path.of(socket))
          ? new ServerBeside(USUAL)
          : null;
    } catch (FsException _) { // nobody answers
      return null;
    }
  }

  private static ClusterState state(HostPort server) {
    try (NettyRpcClient rpc =
        new NettyRpcClient(Identity.tool(), ServerTrust.user(PeerClient.SERVER_USER))) {
      return rpc.ask(server, ClusterRpcs.CLUSTER, Empty.MESSAGE, QUESTION_MAX);
    }
  }

  @Override
  public ClusterId cluster(NodeKey key) {
    return downIfTransient(() -> state(address)).map().cluster();
  }

  @Override
  public EnrolReply ask(NodeKey key, String machine, ServerWish wish) {
    AdminRequest request = new AdminRequest.AddServer(key.id(), machine, wish);
    return downIfTransient(() -> askLeader(request));
  }

  /** An election shows as EAGAIN or ETIMEDOUT, but {@code join} waits only on EHOSTDOWN. */
  private static <T> T downIfTransient(Supplier<T> request) {
    try {
      return request.get();
    } catch (FsException e) {
      throw e.errno() == Errno.EAGAIN || e.errno() == Errno.ETIMEDOUT
          ? new FsException(Errno.EHOSTDOWN, e.detail(), e)
          : e;
    }
  }

  /** Where another server of this machine leads, that one's socket is to be asked. */
  private EnrolReply askLeader(AdminRequest request) {
    ClusterState state = state(address);
    try {
      return ask(state, request);
    } catch (NotLeaderException e) {
      ServerInfo leader = e.leader() == null ? null : state.map().server(e.leader());
      if (leader == null) {
        throw new FsException(Errno.EHOSTDOWN, "the cluster has no leader now", e);
      }
      try {
        return ask(state(leader.address()), request);
      } catch (NotLeaderException again) {
        throw new FsException(Errno.EHOSTDOWN, "the leader has just changed", again);
      }
    }
  }

  private static EnrolReply ask(ClusterState server, AdminRequest request) {
    AdminAnswer answer =
        AdminCall.ask(
            Path.of(server.local().adminSocket()), AdminRpcs.ADMIN, request, ADMISSION_MAX);
    if (answer instanceof AdminAnswer.Enrolled(EnrolReply reply)) {
      return reply;
    }
    throw new IllegalStateException("answer of the wrong kind");
  }
}
