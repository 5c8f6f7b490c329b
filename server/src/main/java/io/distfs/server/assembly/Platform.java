package io.distfs.server.assembly;

import io.distfs.server.block.medium.BlockFileDirectory;
import io.distfs.server.cluster.FolderLayout;
import io.distfs.server.object.ObjectStore;
import io.distfs.server.raft.RaftMember;
import io.distfs.server.raft.RaftSettings;
import io.distfs.server.raft.ReplicatedState;
import io.distfs.server.rebuild.MetadataInstaller;
import io.distfs.server.store.DurableMetaStore;
import io.distfs.server.store.StoreSettings;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.store.StoreAccess;
import io.distfs.shared.transport.AdminSocket;
import io.distfs.shared.transport.ClientTls;
import io.distfs.shared.transport.Identity;
import io.distfs.shared.transport.Listener;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.PeerRpc;
import io.distfs.shared.transport.Reception;
import io.distfs.shared.transport.RequestHandler;
import io.distfs.shared.transport.RpcClient;
import io.distfs.shared.transport.ServerTrust;
import io.distfs.shared.transport.TransportServer;
import java.net.InetAddress;
import java.nio.file.FileStore;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * What a server runs on: its network, Raft engine, metadata store and disks. The simulation
 * replaces it, and nothing else.
 */
public interface Platform {

  /**
   * Connects a server to others.
   *
   * @param from the host that its connections come from; null for what the system chooses
   * @param tls null to stay on this machine
   */
  PeerRpc connectFrom(
      Identity identity, ServerTrust trust, @Nullable String from, @Nullable ClientTls tls);

  /** Connects a stopped server to others. */
  PeerRpc connect(Identity identity, ServerTrust trust, Supplier<ClientTls> tls);

  /** See {@link TransportServer#bind(TransportServer.Settings, Reception)}. */
  Listener listen(TransportServer.Settings settings, Reception reception);

  /** See {@link TransportServer#requireFree}. */
  void requireFree(InetAddress host, HostPort address);

  /** See {@link AdminSocket#bind}. */
  AutoCloseable listenForAdministrators(
      Path socket, Identity identity, Map<MessageKind, RequestHandler> handlers);

  /** Opens the state in a directory, or begins an empty one there. */
  DurableMetaStore openStore(Path directory, StoreSettings settings);

  /** Makes the directories of the log, before the server may vote. ENOENT if they are lost. */
  void prepareLog(Path directory, ReplicatedState state);

  /** The last entry of the log, before the member is started. */
  long storedLogEnd(Path directory);

  /**
   * Starts the server's member of the consensus group.
   *
   * @param onFailure told when the member has stopped for good
   */
  RaftMember startMember(
      RaftSettings settings,
      ReplicatedState state,
      RpcClient transport,
      Consumer<Throwable> onFailure);

  /** For one rebuild of the metadata in a data directory. */
  MetadataInstaller installer(FolderLayout layout);

  /** Opens the block files in a directory, given the record of which there must be. */
  BlockFileDirectory openBlocks(Path directory, Path record);

  /** The filesystem under a directory, for its size and free space. */
  FileStore filesystem(Path directory);

  /** A client of an object store. */
  ObjectStore connectStore(StoreAccess access);

  /** The source of encryption keys. */
  RandomGenerator secureRandom();
}
