package io.distfs.server.leader;

import io.distfs.rules.apply.Clusters;
import io.distfs.rules.row.Level;
import io.distfs.server.assembly.MetadataServices;
import io.distfs.server.cluster.ReportBoard;
import io.distfs.server.lease.FairGrantPolicy;
import io.distfs.server.metadata.MetadataContext;
import io.distfs.server.metadata.MetadataState;
import io.distfs.server.raft.RaftEngine;
import io.distfs.server.store.RocksDbMetaStore;
import io.distfs.server.store.StoreSettings;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.ServerId;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A leader over a real store that applies each entry at once. Confined to a thread. */
final class SoleLeader implements RaftEngine {
  final LeaderContext context;
  long term = 1;
  long entries;
  boolean leading = true;

  private final RocksDbMetaStore store;
  private final MetadataState state;

  SoleLeader(Path directory) {
    this(directory, Level.HIGHEST, () -> Clusters.CREATED);
  }

  SoleLeader(Path directory, int level, Supplier<Timestamp> clock) {
    store = RocksDbMetaStore.open(directory, StoreSettings.DEFAULT);
    state = MetadataState.open(store, Clusters.ofThree(), level);
    ReportBoard board = new ReportBoard(() -> 0);
    var parts =
        new MetadataContext(
            this,
            state,
            board,
            Runnable::run,
            Runnable::run,
            clock,
            () -> 0,
            Duration.ofMinutes(1));
    context =
        new LeaderContext(
            this,
            state,
            board,
            new MetadataServices(parts, Runnable::run, FairGrantPolicy::new).commands(),
            () -> false);
  }

  @Override
  public CompletableFuture<Object> propose(ByteBuffer entry) {
    return CompletableFuture.completedFuture(state.apply(++entries, entry));
  }

  @Override
  public CompletableFuture<Void> readBarrier() {
    throw new AssertionError("not expected");
  }

  @Override
  public boolean isLeader() {
    return leading;
  }

  @Override
  public @Nullable ServerId leader() {
    return leading ? new ServerId(1) : null;
  }

  @Override
  public long term() {
    return term;
  }

  @Override
  public CompletableFuture<Void> snapshot() {
    throw new AssertionError("not expected");
  }

  @Override
  public void transferLeadership(ServerId to) {
    throw new AssertionError("not expected");
  }

  @Override
  public void close() {
    store.close();
  }
}
