package io.distfs.client.vfs;

import io.distfs.client.file.FileServices;
import io.distfs.client.meta.MetaSession;
import io.distfs.client.meta.MetadataClient;
import io.distfs.client.trace.ClientProbe;
import io.distfs.shared.ProductVersion;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.inspect.Holder;
import io.distfs.shared.inspect.MountReport;
import io.distfs.shared.inspect.Traffic;
import io.distfs.shared.inspect.WriteMode;
import io.distfs.shared.key.Scope;
import io.distfs.shared.message.LeasedKeepAlive;
import io.distfs.shared.metrics.Metrics;
import io.distfs.shared.transport.InspectRpcs;
import io.distfs.shared.transport.PeerRpc;
import io.distfs.shared.transport.RpcMetrics;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The {@link ClientProbe} of a client that talks to real servers. */
record DistfsProbe(PeerRpc rpc, MetadataClient metadata, FileServices files, LongSupplier openFiles)
    implements ClientProbe {
  @Override
  public void exportTo(Metrics metrics) {
    metrics.gauge(
        "mount_open_files", "Open files and directories.", () -> (double) openFiles.getAsLong());
    metrics.gauge(
        "mount_dirty_bytes",
        "Written bytes in the write buffer.",
        () -> (double) files.sync().dirtyBytes());
    metrics.totals(
        "mount_lost_changes_total",
        "Acknowledged changes that could not be delivered.",
        List.of(),
        out -> out.add((double) files.ledger().unsavedCount()));
    files.sync().exportPools(metrics);
  }

  @Override
  public void measureWith(RpcMetrics metrics) {
    rpc.measureWith(metrics);
  }

  @Override
  public boolean hasSession() {
    return metadata.observedSession() != null;
  }

  @Override
  public boolean hasReadOnlyKey() {
    return metadata.isReadOnly();
  }

  @Override
  public @Nullable Scope scope() {
    return metadata.scope();
  }

  @Override
  public boolean knowsLeader() {
    return metadata.leader() != null;
  }

  @Override
  public boolean isClean() {
    return files.sync().isClean();
  }

  @Override
  public boolean waitsForSpace() {
    return files.sync().waitsForSpace();
  }

  @Override
  public CompletableFuture<Optional<Holder>> report(Traffic totals, WriteMode mode) {
    HostPort leader = metadata.leader();
    MetaSession session = metadata.observedSession();
    if (leader == null || session == null) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    MountReport report =
        new MountReport(
            session.id(),
            ProductVersion.number(),
            totals,
            openFiles.getAsLong(),
            files.sync().dirtyBytes(),
            files.ledger().unsavedCount(),
            // A leader of 0.4.0 would reject the longer report.
            files.leases().hasHint(LeasedKeepAlive.Hint.SAFE_DEFAULTS) ? mode : null);
    return rpc.question(leader, InspectRpcs.MOUNT_REPORT, report, MountReport.PERIOD);
  }
}
