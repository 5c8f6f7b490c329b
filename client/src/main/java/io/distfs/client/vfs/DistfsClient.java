package io.distfs.client.vfs;

import io.distfs.client.block.Placement;
import io.distfs.client.call.RpcServerCalls;
import io.distfs.client.call.ServerCalls;
import io.distfs.client.clock.ClientClock;
import io.distfs.client.journal.StateJournal;
import io.distfs.client.machine.Machine;
import io.distfs.client.meta.MetadataClient;
import io.distfs.client.trace.ClientProbe;
import io.distfs.shared.Supported;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.transport.Identity;
import io.distfs.shared.transport.NettyRpcClient;
import io.distfs.shared.transport.PeerRpc;
import io.distfs.shared.transport.ServerTrust;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Connects clients to a cluster. */
@Supported
public final class DistfsClient {
  private DistfsClient() {}

  /**
   * Connects to a cluster and opens a session.
   *
   * @throws FsException ETIMEDOUT, naming the servers, if none answers within 5 seconds, or none
   *     leads by the deadline of an operation
   */
  public static Vfs connect(ClientSettings settings) {
    return connectOver(transport(settings, null), settings).vfs();
  }

  /**
   * As {@link #connect(ClientSettings)}, for servers that may have to start first.
   *
   * @param silenceMax how long to wait while none answers
   * @param onWait told why, once, where this takes more than a moment
   */
  public static Vfs connect(ClientSettings settings, Duration silenceMax, Consumer<String> onWait) {
    return connectMonitored(settings, silenceMax, onWait).vfs();
  }

  /** A client and the way to monitor it; not part of the supported API. */
  public record Monitored(Vfs vfs, ClientProbe probe) {}

  /** As {@link #connect(ClientSettings, Duration, Consumer)}, for the mount daemon. */
  public static Monitored connectMonitored(
      ClientSettings settings, Duration silenceMax, Consumer<String> onWait) {
    return ResumableClient.connect(settings, StateJournal.NONE, silenceMax, onWait).monitored();
  }

  /** Internal: as {@link #connect(ClientSettings)} over a given transport, which it takes over. */
  public static Monitored connectOver(PeerRpc rpc, ClientSettings settings) {
    return ResumableClient.connectOver(rpc, settings, StateJournal.NONE).monitored();
  }

  static List<HostPort> seeds(ClientSettings settings) {
    Machine machine = settings.machine();
    return machine == null ? settings.servers() : machine.withLearned(settings.servers());
  }

  /** Bound to a cluster, or with null to the first one that responds. */
  static NettyRpcClient transport(ClientSettings settings, @Nullable ClusterId cluster) {
    Identity identity = new Identity(Identity.Role.CLIENT, cluster, null);
    Machine machine = settings.machine();
    ServerTrust trust = ServerTrust.user(settings.serverUser());
    if (machine == null) {
      return new NettyRpcClient(identity, trust);
    }
    NettyRpcClient rpc = new NettyRpcClient(identity, trust, machine::tls);
    machine.meetGivenFirst(rpc);
    return rpc;
  }

  static ServerCalls calls(ClientSettings settings, PeerRpc rpc) {
    Machine machine = settings.machine();
    return machine == null ? new RpcServerCalls(rpc) : new RpcServerCalls(rpc, machine::heard);
  }

  /** As {@link #connect(ClientSettings)} over given calls, which it takes over. */
  static Vfs connect(
      ClientSettings settings, ServerCalls calls, Placement placement, ClientClock clock) {
    return ClientAssembly.assemble(
            settings,
            new ClientAssembly.Outside(calls, placement, clock, seeds(settings)),
            StateJournal.NONE)
        .connect(MetadataClient::connect);
  }
}
