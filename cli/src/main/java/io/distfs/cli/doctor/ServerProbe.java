package io.distfs.cli.doctor;

import io.distfs.client.machine.KnownServers;
import io.distfs.client.machine.Machine;
import io.distfs.client.vfs.ClientSettings;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.key.NodeKey;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.transport.ClientTls;
import io.distfs.shared.transport.ClusterRpcs;
import io.distfs.shared.transport.Identity;
import io.distfs.shared.transport.MonitoringRpcs;
import io.distfs.shared.transport.NettyRpcClient;
import io.distfs.shared.transport.RpcClient;
import io.distfs.shared.transport.ServerTrust;
import io.distfs.shared.wire.Empty;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Queries single servers. Unlike {@code AdminClient}, it never creates a key or saves addresses.
 * Thread-safe.
 */
final class ServerProbe implements AutoCloseable {

  private static final Duration LIMIT = Duration.ofSeconds(10);

  private final Set<KeyId> vouchedFor = ConcurrentHashMap.newKeySet();
  private final RpcClient rpc;

  /**
   * What a server said.
   *
   * @param skewMillis how far its clock is certainly ahead of this machine's, negative if behind;
   *     null if the key is scoped
   */
  record Result(ClusterState state, @Nullable Long skewMillis) {}

  ServerProbe(Path key) {
    rpc =
        new NettyRpcClient(
            Identity.tool(),
            ServerTrust.warningUnless(ClientSettings.SERVER_USER_DEFAULT),
            () -> tls(key));
  }

  private ClientTls tls(Path key) {
    if (!Files.isReadable(key)) {
      throw new FsException(Errno.EACCES, "there is no readable key " + key);
    }
    KnownServers known = KnownServers.load(Machine.serversBeside(key));
    return new ClientTls(
        NodeKey.load(key), server -> known.isServer(server) || vouchedFor.contains(server));
  }

  Result probe(HostPort server) {
    ClusterState state = rpc.ask(server, ClusterRpcs.CLUSTER, Empty.MESSAGE, LIMIT);
    state.local().keyed().forEach(member -> vouchedFor.add(member.key()));
    try {
      long sent = System.currentTimeMillis();
      long clock = rpc.ask(server, MonitoringRpcs.VITALS, Empty.MESSAGE, LIMIT).clockMillis();
      long received = Math.max(sent, System.currentTimeMillis());
      return new Result(state, clock - Math.clamp(clock, sent, received));
    } catch (FsException e) {
      if (e.errno() != Errno.EPERM) {
        throw e;
      }
      return new Result(state, null);
    }
  }

  @Override
  public void close() {
    rpc.close();
  }
}
