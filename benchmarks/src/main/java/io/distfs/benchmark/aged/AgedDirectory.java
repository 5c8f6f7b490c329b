package io.distfs.benchmark.aged;

import io.distfs.benchmark.apply.AgedFiles;
import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.Level;
import io.distfs.server.cluster.FolderLayout;
import io.distfs.server.cluster.Formatter;
import io.distfs.server.metadata.MetadataState;
import io.distfs.server.raft.NewGroup;
import io.distfs.server.raft.RaftSettings;
import io.distfs.server.store.RocksDbMetaStore;
import io.distfs.server.store.StoreSettings;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.cluster.ServerInfo;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;

/** Writes the data directory of a single server that holds {@link AgedFiles}. Stateless. */
public final class AgedDirectory {
  /** Marks a complete directory, and keeps the benchmark away from real ones. */
  static final String MARKER = "aged";

  private AgedDirectory() {}

  /** The directory must be empty or absent. */
  public static void write(Path directory, HostPort address, AgedFiles.Size size)
      throws IOException {
    ClusterMap map = Formatter.newCluster(List.of(address), 0, Instant.EPOCH);
    ServerInfo server = map.servers().getFirst();
    Formatter.format(directory, map, server.id());
    FolderLayout layout = new FolderLayout(directory);
    SparseBlocks blocks = new SparseBlocks(server);
    // The cache holds all filters, and small memtables are faster to insert into.
    StoreSettings settings = new StoreSettings(512L << 20, 64L << 20);
    try (RocksDbMetaStore store = RocksDbMetaStore.open(layout.meta(), settings)) {
      new AgedFiles(store, map, size, blocks::withId).generate();
      blocks.write(new StateFacts(store), layout.blocks());
      NewGroup.begin(
          RaftSettings.of(server.id(), map, layout.raft()),
          MetadataState.open(store, map, Level.HIGHEST));
    }
    Files.writeString(directory.resolve(MARKER), size + "\n");
  }
}
