package io.distfs.server.setup;

import io.distfs.rules.query.DataServiceTotals;
import io.distfs.rules.query.StateFacts;
import io.distfs.server.cluster.DataFolder;
import io.distfs.server.cluster.FolderLayout;
import io.distfs.server.cluster.Formatter;
import io.distfs.server.recovery.Recovery;
import io.distfs.server.security.Neighbours;
import io.distfs.server.security.PeerClient;
import io.distfs.server.store.StoreSettings;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.file.DirectoryTree;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.key.NodeKey;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Query;
import io.distfs.shared.transport.Identity;
import io.distfs.shared.transport.MetadataRpcs;
import io.distfs.shared.transport.NettyRpcClient;
import io.distfs.shared.transport.ServerTrust;
import java.io.IOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What {@code join} finds in a formatted data directory. The service creates a filesystem at its
 * first start, so this need not be a member of the cluster to join. Immutable.
 *
 * @param here where its server listens for this machine
 */
record ExistingFilesystem(Path data, HostPort here) {
  private static final Duration REQUEST_LIMIT = Duration.ofSeconds(10);

  /** Metadata and log of an unused filesystem take a fraction of this. */
  private static final long UNUSED_BYTES_MAX = 256L << 20;

  /** Whether it began a cluster that no other server is known to have joined. */
  boolean isStandalone() {
    FolderLayout layout = new FolderLayout(data);
    ServerId self = DataFolder.identity(data).server();
    return Formatter.readCluster(layout.cluster()).servers().stream()
            .allMatch(server -> server.id().equals(self))
        && Neighbours.load(layout.neighbours()).servers().stream()
            .allMatch(server -> server.server().equals(self));
  }

  /** Whether it belongs to the cluster that an entry leads into. */
  boolean belongsTo(Entry entry) {
    Path key = new FolderLayout(data).key();
    ClusterId wanted =
        Files.exists(key)
            ? entry.cluster(NodeKey.load(key))
            : inScratch(scratch -> entry.cluster(NodeKey.loadOrMake(scratch.key())));
    return wanted.equals(DataFolder.identity(data).cluster());
  }

  /** Where another process runs with this directory's server ID, or null. */
  @Nullable HostPort original() {
    FolderLayout layout = new FolderLayout(data);
    Identity identity = DataFolder.identity(data);
    ServerId self = Objects.requireNonNull(identity.server());
    HostPort registered = Neighbours.load(layout.neighbours()).address(self);
    if (registered == null) {
      return null;
    }
    try (PeerClient peers = new PeerClient(layout, identity.cluster())) {
      OptionalLong there = peers.incarnation(self, registered);
      return there.isEmpty() || there.equals(peers.incarnation(self, here)) ? null : registered;
    }
  }

  /** Refuses what is visibly in use, so that its server is not stopped in vain. */
  void refuseIfInUse() {
    if (!isStandalone()) {
      throw refusal("has other servers");
    }
    if (inodesOfRunningServer().orElse(1) > 1) {
      throw refusal("holds files");
    }
  }

  private OptionalLong inodesOfRunningServer() {
    Identity tool = new Identity(Identity.Role.TOOL, DataFolder.identity(data).cluster(), null);
    try (NettyRpcClient rpc = new NettyRpcClient(tool, ServerTrust.user(PeerClient.SERVER_USER))) {
      return rpc.ask(here, MetadataRpcs.QUERY, new Query.StatFilesystem(), REQUEST_LIMIT)
              instanceof Answer.Statistics answer
          ? OptionalLong.of(answer.statistics().inodesUsed())
          : OptionalLong.empty();
    } catch (FsException _) { // it does not run: retireEmpty reads the directory
      return OptionalLong.empty();
    }
  }

  /**
   * Retires the directory if its filesystem has only the root directory and no snapshot.
   *
   * @throws FsException EINVAL if it has more, EBUSY if its server runs
   */
  void retireEmpty() {
    refuseIfInUse();
    try (DataFolder folder = DataFolder.open(data)) {
      if (!folder.isNew() && inScratch(this::copyHasFiles)) {
        throw refusal("holds files");
      }
      folder.end(
          "this empty filesystem was given up for another cluster: 'distfs-server join' completes that");
    }
  }

  /** In a copy: opening the store as root would leave files that the service cannot read. */
  private boolean copyHasFiles(FolderLayout scratch) throws IOException {
    FolderLayout layout = new FolderLayout(data);
    long bytes = 0;
    for (Path part : List.of(layout.identity(), layout.cluster(), layout.meta(), layout.raft())) {
      try (Stream<Path> files = Files.walk(part, FileVisitOption.FOLLOW_LINKS)) {
        for (Path file : files.toList()) {
          bytes += Files.size(file);
          if (bytes > UNUSED_BYTES_MAX) {
            throw refusal("has been in use");
          }
          Files.copy(file, scratch.root().resolve(data.relativize(file)));
        }
      }
    }
    try (DataFolder copy = DataFolder.open(scratch.root())) {
      return new Recovery(copy, StoreSettings.DEFAULT)
          .inspect(
              store ->
                  new StateFacts(store).inodes() > 1
                      || DataServiceTotals.read(store).snapshots() > 0);
    }
  }

  private interface ScratchWork<T> {
    T run(FolderLayout scratch) throws IOException;
  }

  private <T> T inScratch(ScratchWork<T> work) {
    try {
      Path scratch = Files.createTempDirectory("distfs-join");
      try {
        return work.run(new FolderLayout(scratch));
      } finally {
        DirectoryTree.delete(scratch);
      }
    } catch (IOException e) {
      throw new FsException(Errno.EIO, "examining " + data + ": " + e, e);
    }
  }

  private FsException refusal(String reason) {
    return new FsException(
        Errno.EINVAL,
        ("%s is server %s of another cluster than the token's, which %s. To join, copy its files out through a mount, stop this server and move the directory away."
                + " If the token's cluster was recovered from this one, run 'distfs-server recover --join' instead")
            .formatted(data, DataFolder.identity(data).server(), reason));
  }
}
