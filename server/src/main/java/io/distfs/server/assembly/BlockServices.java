package io.distfs.server.assembly;

import io.distfs.server.access.GrantGate;
import io.distfs.server.access.ScopeChecks;
import io.distfs.server.access.TicketGate;
import io.distfs.server.block.BlockUsage;
import io.distfs.server.disk.DiskArray;
import io.distfs.server.metadata.LocalBlockTable;
import io.distfs.server.metadata.MetadataState;
import io.distfs.server.offload.Buckets;
import io.distfs.server.offload.StoredBlocks;
import io.distfs.server.offload.SuspectObjects;
import io.distfs.server.replication.BlockService;
import io.distfs.server.replication.BlockTable;
import io.distfs.server.replication.ReclaimRecord;
import io.distfs.server.replication.Reclaimer;
import io.distfs.server.replication.ReplicaReader;
import io.distfs.server.replication.Sweeper;
import io.distfs.server.task.Step;
import io.distfs.server.task.TaskLane;
import io.distfs.server.task.TaskSpec;
import io.distfs.shared.message.BlockPiece;
import io.distfs.shared.route.Routes;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.transport.BlockRpcs;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.wire.BlockCodec;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Wires the services for blocks: transfers and deletion. */
final class BlockServices {
  private static final Duration IDLE_PERIOD = Duration.ofSeconds(1);

  private static final Duration RECLAIM_PERIOD = Duration.ofSeconds(1);

  /** Overwriting goes no faster than what is overwritten gives its space back. */
  private static final Duration RECLAIM_PERIOD_SCARCE = Duration.ofMillis(100);

  /** Space is scarce where less than an eighth is free and less than this. */
  private static final int SCARCE_PART = 8;

  private static final long SCARCE_BYTES_MAX = 2L << 30;

  private final ServerCore core;
  private final DiskArray blocks;
  private final BlockTable table;
  private final BlockService transfers;
  private final Reclaimer reclaimer;
  private final ReplicaReader replicas;
  private final Buckets buckets;
  private final SuspectObjects suspects = new SuspectObjects();
  private final StoredBlocks objects;

  BlockServices(ServerCore core, DiskArray blocks) {
    this.core = core;
    this.blocks = blocks;
    MetadataState state = core.state();
    table = new LocalBlockTable(state, core.id());
    transfers =
        new BlockService(
            new BlockService.Parts(
                core.id(), core.peers(), core.rpc(), blocks, table, Scheduler.current()::nanos));
    reclaimer =
        new Reclaimer(
            table,
            blocks,
            ReclaimRecord.open(core.folder().layout().reclaimed()),
            Scheduler.current()::nanos);
    buckets = new Buckets(core.parts().platform()::connectStore);
    objects = new StoredBlocks(state, buckets);
    replicas = new ReplicaReader(core.id(), core.peers(), core.rpc(), blocks, objects);
  }

  BlockService transfers() {
    return transfers;
  }

  Sweeper sweeper() {
    return new Sweeper(table, blocks);
  }

  ReplicaReader replicas() {
    return replicas;
  }

  SuspectObjects suspects() {
    return suspects;
  }

  Buckets buckets() {
    return buckets;
  }

  StoredBlocks objects() {
    return objects;
  }

  Reclaimer reclaimer() {
    return reclaimer;
  }

  /** How long ago a client last read or wrote a block on this server. */
  long idleNanos() {
    return transfers.idleNanos();
  }

  void register(Routes routes, ScopeChecks scopes) {
    TicketGate tickets = new TicketGate(scopes.tickets(), scopes.denials());
    GrantGate grants = new GrantGate(core.state(), core.raft()::catchUp, scopes.denials());
    routes.handleRaw(
        MessageKind.BLOCK_PIECE,
        grants.uploads(
            header -> List.of(BlockCodec.PIECE.decode(header).block()), transfers::piece));
    routes.handleRaw(
        MessageKind.BLOCK_BATCH,
        grants.uploads(
            header ->
                BlockCodec.BATCH.decode(header).blocks().stream().map(BlockPiece::block).toList(),
            transfers::batch));
    routes.handle(BlockRpcs.BLOCK_READ, tickets.single(transfers::read));
    routes.handle(BlockRpcs.BLOCK_READV, tickets.vector(transfers::readVector));
    routes.handle(BlockRpcs.BLOCK_LOCATE, transfers::locate);
    routes.handle(
        BlockRpcs.BLOCK_ABANDON, grants.abandons(core.pools().blockRequests(), transfers::abandon));
    routes.handle(BlockRpcs.BLOCK_SALVAGE, core.pools().blockRequests(), replicas::serveSalvage);
  }

  /** Starts the background tasks; those that need the block store wait until it is open. */
  void schedule(Closing closing, TaskLane chores) {
    closing.add("object stores", buckets);
    chores.repeat(TaskSpec.onEveryServer("idle-uploads", IDLE_PERIOD), transfers::giveUpIdle);

    CompletableFuture<Void> opened = blocks.opened();
    TaskLane deletions = closing.add("deletions", core.tasks().lane("distfs-deletions", opened));
    deletions.start(
        TaskSpec.onEveryServer("reclaim", RECLAIM_PERIOD), () -> Step.of(reclaimer.step()));
    deletions.start(
        TaskSpec.onEveryServer("reclaim-urgent", RECLAIM_PERIOD_SCARCE).dormantWhenIdle(),
        () -> Step.of(isSpaceScarce() && reclaimer.step()));
    deletions.repeat(
        TaskSpec.onEveryServer("empty-files", RECLAIM_PERIOD),
        () -> blocks.giveBackEmptyFiles(table.reservedBytes()));
  }

  private boolean isSpaceScarce() {
    BlockUsage usage = blocks.usage();
    return usage.freeBytes() < Math.min(usage.totalBytes() / SCARCE_PART, SCARCE_BYTES_MAX);
  }
}
