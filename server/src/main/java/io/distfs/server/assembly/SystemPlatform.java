package io.distfs.server.assembly;

import io.distfs.server.block.medium.BlockFileDirectory;
import io.distfs.server.block.medium.MappedDirectory;
import io.distfs.server.cluster.FolderLayout;
import io.distfs.server.disk.RollbackGuard;
import io.distfs.server.object.ObjectStore;
import io.distfs.server.object.S3ObjectStore;
import io.distfs.server.raft.JRaftEngine;
import io.distfs.server.raft.RaftMember;
import io.distfs.server.raft.RaftSettings;
import io.distfs.server.raft.RemoteSnapshot;
import io.distfs.server.raft.ReplicatedState;
import io.distfs.server.raft.Reseeding;
import io.distfs.server.rebuild.MetadataInstaller;
import io.distfs.server.store.Checkpoints;
import io.distfs.server.store.DurableMetaStore;
import io.distfs.server.store.RocksDbMetaStore;
import io.distfs.server.store.StoreSettings;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.store.StoreAccess;
import io.distfs.shared.transport.AdminSocket;
import io.distfs.shared.transport.ClientTls;
import io.distfs.shared.transport.Identity;
import io.distfs.shared.transport.Listener;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.NettyRpcClient;
import io.distfs.shared.transport.PeerRpc;
import io.distfs.shared.transport.Reception;
import io.distfs.shared.transport.RequestHandler;
import io.distfs.shared.transport.RpcClient;
import io.distfs.shared.transport.ServerTrust;
import io.distfs.shared.transport.TransportServer;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The {@link Platform} of the product. Stateless. */
public class SystemPlatform implements Platform {
  @Override
  public PeerRpc connectFrom(
      Identity identity, ServerTrust trust, @Nullable String from, @Nullable ClientTls tls) {
    return new NettyRpcClient(identity, trust, from, tls);
  }

  @Override
  public PeerRpc connect(Identity identity, ServerTrust trust, Supplier<ClientTls> tls) {
    return PeerRpc.connect(identity, trust, tls);
  }

  @Override
  public void requireFree(InetAddress host, HostPort address) {
    TransportServer.requireFree(host, address);
  }

  @Override
  public Listener listen(TransportServer.Settings settings, Reception reception) {
    return TransportServer.bind(settings, reception);
  }

  @Override
  public AutoCloseable listenForAdministrators(
      Path socket, Identity identity, Map<MessageKind, RequestHandler> handlers) {
    return AdminSocket.bind(socket, identity, handlers);
  }

  @Override
  public DurableMetaStore openStore(Path directory, StoreSettings settings) {
    return RocksDbMetaStore.open(directory, settings);
  }

  @Override
  public void prepareLog(Path directory, ReplicatedState state) {
    JRaftEngine.prepare(directory, state);
  }

  @Override
  public long storedLogEnd(Path directory) {
    return RollbackGuard.storedLogEnd(directory);
  }

  @Override
  public RaftMember startMember(
      RaftSettings settings,
      ReplicatedState state,
      RpcClient transport,
      Consumer<Throwable> onFailure) {
    return JRaftEngine.start(settings, state, transport, onFailure);
  }

  @Override
  public MetadataInstaller installer(FolderLayout layout) {
    return new Installer(new Reseeding(layout.raft(), Checkpoints::verify), layout.meta());
  }

  @Override
  public BlockFileDirectory openBlocks(Path directory, Path record) {
    return MappedDirectory.take(directory, record);
  }

  @Override
  public FileStore filesystem(Path directory) {
    try {
      return Files.getFileStore(directory);
    } catch (IOException e) {
      throw new FsException(
          Errno.EIO, "finding the disk under " + directory + ": " + Reasons.of(e), e);
    }
  }

  private record Installer(Reseeding reseeding, Path store) implements MetadataInstaller {
    @Override
    public long download(RemoteSnapshot source) throws IOException {
      return reseeding.download(source);
    }

    @Override
    public OptionalLong oldestUsable() {
      return reseeding.oldestUsable();
    }

    @Override
    public void install(ClusterId cluster, ServerId self, boolean keepsLog) throws IOException {
      reseeding.install(
          cluster, self, keepsLog, checkpoint -> Checkpoints.install(checkpoint, store));
    }
  }

  @Override
  public ObjectStore connectStore(StoreAccess access) {
    return new S3ObjectStore(access);
  }

  @Override
  public RandomGenerator secureRandom() {
    return new SecureRandom();
  }
}
