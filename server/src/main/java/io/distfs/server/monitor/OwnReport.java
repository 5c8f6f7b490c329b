package io.distfs.server.monitor;

import io.distfs.rules.query.StateFacts;
import io.distfs.server.block.BlockUsage;
import io.distfs.server.cluster.DiskWatch;
import io.distfs.server.disk.DiskArray;
import io.distfs.server.metadata.MetadataState;
import io.distfs.server.replication.Reclaimer;
import io.distfs.server.store.DurableMetaStore;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.ServerReport;
import io.distfs.shared.message.StoreReport;
import java.util.function.Supplier;

/** What a server has to say of itself now. Thread-safe. */
public record OwnReport(
    ServerId self,
    DiskArray blocks,
    DurableMetaStore store,
    MetadataState state,
    Reclaimer reclaimer,
    DiskWatch disk,
    Supplier<StoreReport> repair)
    implements Supplier<ServerReport> {
  /** What the metadata takes is told in such steps: it changes with each compaction. */
  private static final long METADATA_STEP_BYTES = 1L << 20;

  /** The most that the rows of an inode or a block count for, on average. They take a twentieth. */
  private static final long ROW_BYTES_MAX = 4096;

  /** Small files lie in the metadata, and take of the same disk: what they take counts as used. */
  @Override
  public ServerReport get() {
    // Read before the usage, which must include every upload, copy and deletion that they call
    // done.
    StoreReport forRepair = repair.get();
    long applied = state.appliedIndex();
    long reclaimed = reclaimer.doneUpTo();
    boolean opening = !blocks.isOpen();
    BlockUsage usage = opening ? new BlockUsage(0, 0, 0, 0) : blocks.usage();
    // Again: a disk that has just left is missing from the usage, and the report must say so.
    StoreReport after = repair.get();
    forRepair = after.lacksDisk() ? forRepair.lackingDisk() : forRepair;
    long metadata = opening ? 0 : metadataBytes(store) / METADATA_STEP_BYTES * METADATA_STEP_BYTES;
    return new ServerReport(
            self,
            usage.totalBytes() + metadata,
            usage.usedBytes() + metadata,
            usage.blocks(),
            applied,
            reclaimed,
            disk.isFull())
        .withOpening(opening)
        .withStore(forRepair);
  }

  /** RocksDB counts removed rows until it compacts them, which an idle filesystem never does. */
  static long metadataBytes(DurableMetaStore store) {
    StateFacts facts = new StateFacts(store);
    long rowsMax = (facts.inodes() + facts.blocks()) * ROW_BYTES_MAX;
    return Math.min(store.liveBytesWithoutInline(), rowsMax) + facts.inlineBytes();
  }
}
