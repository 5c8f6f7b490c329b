package io.distfs.server.assembly;

import io.distfs.server.compaction.Packer;
import io.distfs.server.disk.DiskArray;
import io.distfs.server.leader.LeaderContext;
import io.distfs.server.task.TaskSpec;
import io.distfs.server.tier.BlockRows;
import io.distfs.server.tier.Gateway;
import io.distfs.server.tier.InlineRelief;
import io.distfs.server.tier.Migrator;
import io.distfs.server.tier.MoveWorker;
import io.distfs.server.tier.Mover;
import io.distfs.server.tier.TierContext;
import io.distfs.server.tier.UploadGate;
import io.distfs.shared.fs.Location;
import io.distfs.shared.maintenance.Operation;
import io.distfs.shared.route.Routes;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.transport.BlockRpcs;
import java.time.Duration;
import java.util.List;

/** Wires the storage classes. */
final class TierServices {
  private static final Duration PERIOD = Duration.ofMillis(500);

  private final ServerCore core;
  private final Migrator migrator;
  private final InlineRelief relief;
  private final MoveWorker worker;
  private final BlockRows rows;

  TierServices(
      ServerCore core,
      LeaderContext cluster,
      Packer packer,
      BlockServices blocks,
      DiskArray store,
      UploadGate uploads) {
    this.core = core;
    worker = new MoveWorker(blocks.replicas(), blocks.objects(), store, core, core.tasks());
    rows = new BlockRows(core.raft(), core.state(), core);
    Gateway gateway =
        new Gateway(
            rows,
            blocks.replicas(),
            core.pools().readers(),
            row ->
                row.location() instanceof Location.Stored stored
                    ? blocks.buckets().pool(stored.store())
                    : core.pools().decoders());
    blocks.transfers().readMovedBy(gateway::take);
    core.metrics()
        .totals(
            "gateway_read_bytes_total",
            "Moved data that this server has read for clients.",
            List.of(),
            out -> out.add((double) gateway.bytes()));

    // As the leader.
    TierContext context =
        new TierContext(cluster, packer, new Mover(cluster, core, uploads), Scheduler.current());
    core.exportMaintenance("migration", context.mover()::bytesMoved);
    migrator = new Migrator(context);
    relief = new InlineRelief(context, () -> core.live().packInlineAboveBytes());
    core.state().onApplied((commands, _) -> migrator.noteApplied(commands));
    core.state().onDataEvent(migrator::note);
    core.maintenance().register(Operation.MIGRATE, inode -> migrator.start(inode, false));
    core.maintenance().register(Operation.MIGRATE_NOW, inode -> migrator.start(inode, true));
    core.maintenance().addActivities(migrator::activities);
  }

  void register(Routes routes) {
    worker.register(routes, core.pools().movers(), core.pools().copiers());
    routes.handle(BlockRpcs.BLOCK_ROW, rows.handler(core.pools().readers()));
  }

  void schedule(Closing closing) {
    closing
        .add("migration", core.tasks().lane("distfs-migrate"))
        .start(TaskSpec.onLeader("migrate", PERIOD).withOwnStatus(), migrator);
    closing
        .add("packing of inline data", core.tasks().lane("distfs-pack"))
        .start(TaskSpec.onLeader("pack-inline", PERIOD).dormantWhenIdle(), relief);
  }
}
