package io.distfs.server.assembly;

import io.distfs.server.cluster.DataFolder;
import io.distfs.server.cluster.FolderLayout;
import io.distfs.server.raft.RaftMember;
import io.distfs.server.security.Whereabouts;
import io.distfs.server.setup.OwnAddress;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.key.KeyDirectory;
import io.distfs.shared.key.KeyHolder;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.key.NodeKey;
import io.distfs.shared.message.FeatureLevel;
import io.distfs.shared.transport.ClientTls;
import io.distfs.shared.transport.Identity;
import io.distfs.shared.transport.Listener;
import io.distfs.shared.transport.LocalAccess;
import io.distfs.shared.transport.OtherUsers;
import io.distfs.shared.transport.PeerRpc;
import io.distfs.shared.transport.Reception;
import io.distfs.shared.transport.ServerTls;
import io.distfs.shared.transport.ServerTrust;
import io.distfs.shared.transport.TransportServer;
import java.net.InetAddress;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * How a server reaches others, and they it: on this machine plainly, on others by keys. One that
 * stays on this machine has no key and loads no TLS. Thread-safe.
 */
public final class ServerNetwork {
  private final ServerSettings settings;
  private final Platform platform;
  private final FolderLayout layout;
  private final @Nullable NodeKey key;

  /** That of the formatting, until the state is open. */
  private volatile IntSupplier level;

  /** As long as there is no state nobody's key counts. */
  private volatile KeyDirectory known = _ -> null;

  private volatile Supplier<CompletableFuture<Void>> catchUp =
      () -> CompletableFuture.failedFuture(new FsException(Errno.EAGAIN, "no state yet"));

  private volatile Supplier<Set<InetAddress>> servers = Set::of;

  /**
   * Makes the server's key if it needs one.
   *
   * @throws FsException EINVAL for an address nobody could connect to, EHOSTDOWN for an unknown
   *     host; as {@link NodeKey#loadOrMake}
   */
  public ServerNetwork(ServerSettings settings, Platform platform, DataFolder folder) {
    this.layout = folder.layout();
    this.level = folder::level;
    this.platform = platform;
    this.settings = settings;
    InetAddress listen = settings.listenOn();
    if (OwnAddress.isWildcard(settings.address())) {
      throw new FsException(
          Errno.EINVAL,
          settings.address()
              + " cannot be advertised: set 'address:' to this machine's address, or to auto");
    }
    this.key = listen.isLoopbackAddress() ? null : NodeKey.loadOrMake(layout.key());
  }

  /**
   * Refuses a place where the mounts and servers of this machine would not find this server: they
   * have its address from when it was formatted.
   */
  public void requireAddress(ServerInfo self) {
    HostPort listen = settings.listen();
    HostPort here = settings.here();
    if (!self.address().equals(here) && !self.address().equals(settings.address())) {
      throw new FsException(
          Errno.EINVAL,
          "server "
              + self.id()
              + " was formatted for "
              + self.address()
              + " but is configured to listen on "
              + listen
              + ", where servers and clients would not find it; set 'listen: "
              + self.address()
              + "'");
    }
  }

  /** Null if this server stays on its machine. */
  @Nullable NodeKey key() {
    return key;
  }

  /** Whose keys count from now on, where the servers are, and the feature level. */
  void follow(KeyDirectory keys, Whereabouts whereabouts, IntSupplier currentLevel) {
    level = currentLevel;
    known = keys;
    servers = () -> addresses(whereabouts.all());
  }

  /** From now on this server can make sure that a key is unknown to the whole cluster. */
  void catchUpBy(RaftMember raft) {
    catchUp = raft::catchUp;
  }

  /** Takes requests from now on, from other machines too if this server has a key. */
  public Listener listen(Reception reception) {
    KeyDirectory keys =
        new KeyDirectory() {
          @Override
          public @Nullable KeyHolder holder(KeyId other) {
            return known.holder(other);
          }

          @Override
          public CompletableFuture<Void> awaitCurrent() {
            return catchUp.get();
          }
        };
    ServerTls tls = key == null ? null : new ServerTls(key, keys, () -> servers.get());
    LocalAccess local =
        new LocalAccess(layout.root(), () -> level.getAsInt() >= FeatureLevel.SAFE_DEFAULTS);
    return platform.listen(
        TransportServer.Settings.of(settings.listen(), settings.otherUsers(), tls).with(local),
        reception);
  }

  /** Those given as numbers: to look names up would take time at each connection. */
  private static Set<InetAddress> addresses(Collection<HostPort> places) {
    Set<InetAddress> addresses = new HashSet<>();
    for (HostPort place : places) {
      try {
        addresses.add(InetAddress.ofLiteral(place.host()));
      } catch (IllegalArgumentException _) {
        // a name
      }
    }
    return addresses;
  }

  /** Connects to the other servers, and believes those whose keys the cluster knows. */
  public PeerRpc client(Identity identity) {
    boolean everybody = settings.otherUsers() == OtherUsers.ALLOWED;
    return platform.connectFrom(
        identity,
        everybody ? ServerTrust.everybody() : ServerTrust.own(),
        key == null ? settings.listen().host() : null,
        key == null
            ? null
            : new ClientTls(key, other -> known.holder(other) instanceof KeyHolder.Server));
  }
}
