package io.distfs.integration.simulation;

import io.distfs.server.assembly.Platform;
import io.distfs.server.block.medium.BlockFileDirectory;
import io.distfs.server.cluster.FolderLayout;
import io.distfs.server.object.ObjectStore;
import io.distfs.server.raft.RaftMember;
import io.distfs.server.raft.RaftSettings;
import io.distfs.server.raft.RemoteSnapshot;
import io.distfs.server.raft.ReplicatedState;
import io.distfs.server.rebuild.MetadataInstaller;
import io.distfs.server.store.DurableMetaStore;
import io.distfs.server.store.StoreSettings;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.store.StoreAccess;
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
import io.distfs.shared.wire.ClusterCodec;
import io.distfs.shared.wire.Empty;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** What one server runs on in a simulation. It holds all that outlasts the server's processes. */
final class SimulatedPlatform implements Platform {
  final Host host;
  final SimulatedDisks disks;
  final SimulatedStore.Disk metadata = new SimulatedStore.Disk();
  final SimulatedMember.LogFiles logFiles = new SimulatedMember.LogFiles();
  Duration startDelay = Duration.ZERO;
  private final SimulatedNetwork network;
  private final SimulatedLog log;
  private final HostPort address;
  private @Nullable SimulatedStore store;

  SimulatedPlatform(
      SimulatedNetwork network, SimulatedLog log, HostPort address, SimulatedDisks disks) {
    this.network = network;
    this.log = log;
    this.address = address;
    this.host = Objects.requireNonNull(network.hostAt(address));
    this.disks = disks;
  }

  /** That of the latest process. */
  @Nullable SimulatedStore store() {
    return store;
  }

  private static SimulatedProcess process() {
    return Objects.requireNonNull(Simulator.processOfCaller());
  }

  /** A data directory counts as damaged if these are empty. */
  private static void mark(Path directory) {
    try {
      Files.writeString(Files.createDirectories(directory).resolve("simulated"), "");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public PeerRpc connectFrom(
      Identity identity, ServerTrust trust, @Nullable String from, @Nullable ClientTls tls) {
    return new SimulatedRpc(network, host, identity);
  }

  @Override
  public PeerRpc connect(Identity identity, ServerTrust trust, Supplier<ClientTls> tls) {
    return new SimulatedRpc(network, host, identity);
  }

  /** No other program runs on a simulated host. */
  @Override
  public void requireFree(InetAddress host, HostPort address) {}

  @Override
  public Listener listen(TransportServer.Settings settings, Reception reception) {
    return network.listen(address, process(), reception);
  }

  @Override
  public AutoCloseable listenForAdministrators(
      Path socket, Identity identity, Map<MessageKind, RequestHandler> handlers) {
    Cluster.sleep(startDelay);
    return network.listen(
        SimulatedNetwork.adminSocket(address), process(), Reception.of(identity, handlers));
  }

  @Override
  public DurableMetaStore openStore(Path directory, StoreSettings settings) {
    mark(directory);
    store = new SimulatedStore(metadata, log.checkpoints);
    return store;
  }

  @Override
  public void prepareLog(Path directory, ReplicatedState state) {
    mark(directory);
  }

  @Override
  public long storedLogEnd(Path directory) {
    return logFiles.end;
  }

  @Override
  public RaftMember startMember(
      RaftSettings settings,
      ReplicatedState state,
      RpcClient transport,
      Consumer<Throwable> onFailure) {
    return new SimulatedMember(log, host, logFiles, settings, state, onFailure);
  }

  @Override
  public MetadataInstaller installer(FolderLayout layout) {
    return new Installer();
  }

  @Override
  public BlockFileDirectory openBlocks(Path directory, Path record) {
    return disks.open(directory);
  }

  @Override
  public FileStore filesystem(Path directory) {
    return disks;
  }

  private final class Installer implements MetadataInstaller {
    private long index;

    @Override
    public long download(RemoteSnapshot source) {
      // A download takes time, and fails with its connection.
      ByteBuffer _ =
          source
              .rpc()
              .ask(
                  source.server(),
                  MessageKind.CLUSTER,
                  ClusterCodec.REQUEST.encode(Empty.MESSAGE),
                  Duration.ofSeconds(10));
      index = source.reader();
      return index;
    }

    @Override
    public OptionalLong oldestUsable() {
      return logFiles.isDamaged ? OptionalLong.empty() : OptionalLong.of(logFiles.start - 1);
    }

    @Override
    public void install(ClusterId cluster, ServerId self, boolean keepsLog) {
      logFiles.snapshot = SimulatedMember.offered(index);
      logFiles.snapshotIndex = index;
      metadata.install(Objects.requireNonNull(log.checkpoints.get(logFiles.snapshot)));
      if (!keepsLog || logFiles.end < index) {
        logFiles.start = index + 1;
        logFiles.end = index;
      }
      logFiles.isDamaged = false;
    }
  }

  @Override
  public ObjectStore connectStore(StoreAccess access) {
    return network.bucket;
  }

  @Override
  public RandomGenerator secureRandom() {
    return Scheduler.current().random();
  }
}
