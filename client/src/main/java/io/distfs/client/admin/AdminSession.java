package io.distfs.client.admin;

import io.distfs.client.call.RpcServerCalls;
import io.distfs.client.call.ServerCalls;
import io.distfs.client.clock.ClientClock;
import io.distfs.client.machine.Machine;
import io.distfs.client.meta.MetaSession;
import io.distfs.client.meta.MetadataClient;
import io.distfs.client.vfs.ClientSettings;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.transport.Identity;
import io.distfs.shared.transport.NettyRpcClient;
import io.distfs.shared.transport.ServerTrust;
import java.time.Duration;
import java.util.List;

/**
 * Internal: a session without leases, in which the command line changes the filesystem. It needs
 * the right to mount. Thread-safe.
 */
public final class AdminSession implements AutoCloseable {
  private static final Duration CLOSE_LIMIT = Duration.ofSeconds(5);

  private final ServerCalls calls;
  private final MetadataClient metadata;

  /**
   * Connects and opens the session.
   *
   * @param name shown to administrators, such as the command
   */
  public AdminSession(List<HostPort> servers, String name) {
    String user = ClientSettings.SERVER_USER_DEFAULT;
    Machine machine = new Machine(Machine.usualKey(), servers, user);
    var rpc = new NettyRpcClient(Identity.client(), ServerTrust.user(user), machine::tls);
    var settings =
        new MetadataClient.Settings(servers, ClientSettings.OPERATION_DEADLINE_DEFAULT, name);
    calls = new RpcServerCalls(rpc, machine::heard);
    metadata = new MetadataClient(calls, ClientClock.system(), settings, new NoOpenFiles());
    try {
      metadata.connect();
    } catch (FsException e) {
      close();
      throw e;
    }
  }

  /** Sends queries and mutations, with retries across failovers. */
  public MetadataClient metadata() {
    return metadata;
  }

  @Override
  public void close() {
    metadata.close(CLOSE_LIMIT);
    calls.close();
  }

  private static final class NoOpenFiles implements MetadataClient.Owner {
    @Override
    public boolean holds(InodeId inode) {
      return false;
    }

    @Override
    public void sessionLost(MetaSession session) {
      // Nothing is buffered: each call reports its own failure.
    }
  }
}
