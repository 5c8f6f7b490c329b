package io.distfs.server.assembly;

import io.distfs.server.disk.DiskArray;
import io.distfs.server.maintenance.MaintenanceService;
import io.distfs.server.membership.ServerMonitor;
import io.distfs.server.metadata.MetadataState;
import io.distfs.server.metadata.SystemCommands;
import io.distfs.server.repair.CopyMessages;
import io.distfs.server.repair.Inventory;
import io.distfs.server.repair.LostCopiesService;
import io.distfs.server.repair.Repair;
import io.distfs.server.repair.RepairActivities;
import io.distfs.server.repair.RepairCommands;
import io.distfs.server.repair.ReplicaReports;
import io.distfs.server.repair.StoreAudit;
import io.distfs.server.repair.UploadMover;
import io.distfs.server.replication.BlockFetch;
import io.distfs.server.replication.BlockService;
import io.distfs.server.replication.CopyService;
import io.distfs.server.replication.ReplicaKeeper;
import io.distfs.server.task.TaskLane;
import io.distfs.server.task.TaskSpec;
import io.distfs.shared.health.DiskStatus;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.maintenance.Operation;
import io.distfs.shared.message.StoreReport;
import io.distfs.shared.route.Routes;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.sizing.Hardware;
import io.distfs.shared.transport.AdminRpcs;
import io.distfs.shared.transport.BlockRpcs;
import java.time.Duration;

/** Wires repair: the leader's planning and commands, and each server's orders and reports. */
final class RepairServices {
  private static final Duration STEP_PERIOD = Duration.ofMillis(200);
  private static final Duration INVENTORY_PERIOD = Duration.ofMillis(100);
  private static final Duration MONITOR_PERIOD = Duration.ofMillis(500);
  private static final Duration AUDIT_PERIOD = Duration.ofSeconds(1);

  private final ServerCore core;
  private final DiskArray store;
  private final BlockService transfers;
  private final TaskLane repairThread;
  private final Repair repair;
  private final RepairCommands commands;
  private final ServerMonitor monitor;
  private final CopyService orders;
  private final LostCopiesService reports;
  private final ReplicaReports badReplicas;
  private final ReplicaReports strays;
  private final Inventory inventory;
  private final StoreAudit audit;
  private final UploadMover uploads;

  RepairServices(ServerCore core, DiskArray store, BlockServices blocks, SystemCommands log) {
    this.core = core;
    this.store = store;
    repairThread = core.tasks().lane("distfs-repair");
    ServerId self = core.id();
    MetadataState state = core.state();
    CopyMessages messages = new CopyMessages(core.peers(), core.rpc(), core.raft()::leader);

    // As the leader.
    repair =
        new Repair(
            new Repair.Parts(
                core.raft(),
                state,
                core.board(),
                log,
                core.parts().copies(messages),
                step -> repairThread.soon("repair", step),
                Scheduler.current()::nanos,
                () -> core.live().rebalanceBytesPerSecond()));
    reports =
        new LostCopiesService(state, log, repair, core.pools().readers(), blocks.suspects()::add);
    monitor =
        new ServerMonitor(
            new ServerMonitor.Parts(
                core.raft(),
                core.raft(),
                state,
                log,
                core.board(),
                () -> core.live().healAfter(),
                ServerWiring::wallClock,
                Scheduler.current()::nanos));
    commands = new RepairCommands(repair, monitor::isDroppingVotes);
    registerJobs(core.maintenance(), repair, commands);

    // As a holder of replicas.
    transfers = blocks.transfers();
    transfers.refuseUploadsWhile(() -> state.serverStates().of(self).isDeparting());
    ReplicaKeeper keeper =
        new ReplicaKeeper(
            self, core.peers(), store, new BlockFetch(core.rpc(), store), blocks.replicas());
    orders =
        new CopyService(
            blocks.reclaimer(),
            keeper,
            core.pools().copiers(),
            transfers::idleNanos,
            () -> (double) store.busyRepairCopies() / Hardware.sizes().repairThreads());
    core.exportMaintenance("repair", orders::bytes);
    badReplicas = new ReplicaReports(self, messages::reportBad);
    store.onDamage(badReplicas::report);
    blocks.objects().onDamage(badReplicas::report);
    strays = new ReplicaReports(self, messages::reportStrays);
    inventory = new Inventory(self, state::snapshot, store, messages, Scheduler.current()::nanos);
    audit =
        new StoreAudit(
            new StoreAudit.Parts(
                self,
                state,
                store,
                blocks.sweeper(),
                blocks.reclaimer(),
                strays::report,
                inventory::isTaken,
                Scheduler.current()::nanos));
    uploads = new UploadMover(self, state, store, audit, messages);
  }

  private static void registerJobs(
      MaintenanceService maintenance, Repair repair, RepairCommands commands) {
    maintenance.register(Operation.HEAL, _ -> commands.heal());
    maintenance.register(Operation.REBALANCE, _ -> commands.rebalance());
    maintenance.register(
        Operation.DRAIN,
        server -> commands.drain(ServerId.typed(Math.clamp(server, 0, Integer.MAX_VALUE))));
    maintenance.addActivities(new RepairActivities(repair, ServerWiring::wallClock));
  }

  Repair repair() {
    return repair;
  }

  /**
   * The epoch is read first: an upload that is not counted here begins under that epoch or a later
   * one.
   */
  StoreReport storeReport() {
    long epoch = core.state().clusterMap().epoch();
    String configured = core.live().domain();
    String domain = configured.isEmpty() ? core.folder().self().failureDomain() : configured;
    boolean lacksDisk =
        store.disks().status().stream()
            .map(DiskStatus::state)
            .anyMatch(
                state -> state == DiskStatus.State.MISSING || state == DiskStatus.State.FAILING);
    return new StoreReport(
        epoch,
        domain,
        inventory.isTaken(),
        transfers.incomingCount(),
        audit.uncommittedBlock(),
        lacksDisk,
        store.busyRepairCopies());
  }

  void register(Routes routes) {
    routes.handle(BlockRpcs.BLOCK_COPY, orders::copy);
    routes.handle(BlockRpcs.COPIES_LOST, reports::lost);
    routes.handle(BlockRpcs.STRAY_REPLICAS, reports::strays);
    routes.handle(BlockRpcs.UPLOADS_MOVED, reports::moved);
    routes.serve(AdminRpcs.SERVER_ADMIN, core.pools().maintenance(), commands::serve);
  }

  /** Starts the background tasks; those that need the block store wait until it is open. */
  void schedule(Closing closing) {
    closing
        .add("repairs", repairThread)
        .repeat(
            TaskSpec.onEveryServer("repair", STEP_PERIOD)
                .dormantUnless(core.tasks()::isLeading)
                .withOwnStatus(),
            repair::run);
    repairThread.repeat(
        TaskSpec.onEveryServer("server-states", MONITOR_PERIOD)
            .dormantUnless(core.tasks()::isLeading),
        monitor::run);
    // Each looks at every block, which takes long.
    TaskLane sweeps = closing.add("sweeps", core.tasks().lane("distfs-sweeps", store.opened()));
    sweeps.repeat(TaskSpec.onEveryServer("sweep", AUDIT_PERIOD), audit::run);
    sweeps.repeat(
        TaskSpec.onEveryServer("upload-moves", STEP_PERIOD).dormantUnless(uploads::isDue),
        uploads::run);
    sweeps.repeat(
        TaskSpec.onEveryServer("block-lists", AUDIT_PERIOD).dormantWhenIdle(),
        store::listIdleFiles);
    TaskLane inventories =
        closing.add("inventories", core.tasks().lane("distfs-inventory", store.opened()));
    inventories.repeat(
        TaskSpec.onEveryServer("inventory", INVENTORY_PERIOD).dormantUnless(inventory::isDue),
        inventory::run);

    inventories.repeat(
        TaskSpec.onEveryServer("replica-reports", STEP_PERIOD).dormantWhenIdle(),
        this::flushReports);
  }

  private void flushReports() {
    badReplicas.flush();
    strays.flush();
  }
}
