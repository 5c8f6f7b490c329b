package io.distfs.server.assembly;

import io.distfs.rules.row.StorageTable;
import io.distfs.rules.row.StoreTable;
import io.distfs.server.leader.LeaderContext;
import io.distfs.server.offload.BackupAgent;
import io.distfs.server.offload.BackupCommands;
import io.distfs.server.offload.BackupObjects;
import io.distfs.server.offload.BackupRecords;
import io.distfs.server.offload.StoreCommands;
import io.distfs.server.offload.StoreContext;
import io.distfs.server.offload.StoreFences;
import io.distfs.server.offload.StoreKeeper;
import io.distfs.server.offload.StoreMonitor;
import io.distfs.server.task.TaskLane;
import io.distfs.server.task.TaskSpec;
import io.distfs.server.tier.UploadGate;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.maintenance.JobProgress;
import io.distfs.shared.message.StoreChange;
import io.distfs.shared.route.Routes;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.store.BackupState;
import io.distfs.shared.store.ClusterKey;
import io.distfs.shared.store.Store;
import io.distfs.shared.store.StoreRequest;
import io.distfs.shared.transport.AdminRpcs;
import io.distfs.shared.transport.Identity;
import io.distfs.shared.transport.MessageKind;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;

/**
 * Wires the leader's work on object stores. No thread or client exists for them until a store does.
 */
final class StoreServices implements UploadGate {
  private static final Duration MONITOR_PERIOD = Duration.ofSeconds(1);
  private static final Duration KEEP_PERIOD = Duration.ofSeconds(10);
  private static final Duration IDLE_MAX = Duration.ofSeconds(30);
  private static final int COMMANDS_MAX = 8;

  /** Each holds a few copies of an object on the heap. */
  private static final int TRANSFERS_MAX = 8;

  private final ServerCore core;
  private final StoreContext context;
  private final StoreMonitor monitor;
  private final StoreKeeper keeper;
  private final StoreCommands commands;
  private final Optional<BackupAgent> backups;
  private final ExecutorService probes =
      Scheduler.current().newCachedPool("distfs-store-probe-", 2 * Store.COUNT_MAX, IDLE_MAX);
  private final ExecutorService jobs =
      Scheduler.current().newCachedPool("distfs-store-command-", COMMANDS_MAX, IDLE_MAX);
  private final ExecutorService transfers =
      Scheduler.current().newCachedPool("distfs-backup-", TRANSFERS_MAX, IDLE_MAX);

  StoreServices(
      ServerCore core, LeaderContext cluster, BlockServices blocks, ServerNetwork network) {
    this.core = core;
    StoreFences fences = new StoreFences(cluster, core.raft(), blocks.buckets());
    core.state().onApplied((applied, _) -> fences.noteApplied(applied));
    context = new StoreContext(cluster, blocks.buckets(), fences);
    monitor = new StoreMonitor(context, probes);
    keeper = new StoreKeeper(context, monitor, blocks.suspects(), () -> core.live().scrubPeriod());
    backups =
        BackupAgent.load(
            new BackupAgent.Host(
                context,
                monitor,
                () -> network.client(Identity.tool()),
                core.settings().here(),
                () -> core.live().scrubPeriod(),
                core.metrics()));
    backups.ifPresent(agent -> core.maintenance().addActivities(agent::activities));
    commands =
        new StoreCommands(
            context, monitor, new BackupCommands(context, backups), jobs, this::newKey);
    core.maintenance().addActivities(monitor::activities);
    core.maintenance()
        .setStorage(() -> cluster.read(state -> new StorageTable(state).usage(monitor.statuses())));
  }

  void register(Routes routes) {
    routes.serve(AdminRpcs.STORE_ADMIN, core.pools().maintenance(), this::pollCommand);
    routes.serve(AdminRpcs.BACKUP_STATE, core.pools().maintenance(), this::serveBackupState);
    routes.serve(
        AdminRpcs.BACKUP_NOTES,
        core.pools().maintenance(),
        _ -> new BackupRecords(context).notes());
    routes.serveUpload(MessageKind.BACKUP_OBJECT, transfers, new BackupObjects(context)::serve);
  }

  private JobProgress pollCommand(StoreRequest.Numbered numbered) {

    return core.maintenance().poll(numbered, () -> commands.start(numbered.request()));
  }

  private Optional<BackupState> serveBackupState(Optional<StoreChange.OfBackups> change) {

    return new BackupRecords(context).serve(change);
  }

  /** The monitor goes on a lane that may read the state, and does not wait long. */
  void schedule(Closing closing, TaskLane looks) {
    closing.add("store fences", context.fences());
    closing.add(
        "store commands",
        () -> {
          probes.shutdownNow();
          jobs.shutdownNow();
          transfers.shutdownNow();
          Pools.stop(jobs);
          Pools.stop(transfers);
        });
    looks.start(TaskSpec.onLeader("store-monitor", MONITOR_PERIOD).dormantWhenIdle(), monitor);
    backups.ifPresent(
        agent ->
            closing
                .add("backups", core.tasks().lane("distfs-backups"))
                .start(
                    TaskSpec.onLeader("backups", MONITOR_PERIOD).dormantWhenIdle().withOwnStatus(),
                    agent));
    TaskLane lane = closing.add("stores", core.tasks().lane("distfs-stores"));
    lane.start(TaskSpec.onLeader("stores", KEEP_PERIOD), keeper);
    lane.repeat(
        TaskSpec.onEveryServer("store-clients", IDLE_MAX),
        () -> {
          List<StorageClass.InStore> stores =
              context.table(StoreTable::all).stream().map(record -> record.store().id()).toList();
          context.buckets().retain(stores);
          context.fences().retain(stores);
        });
  }

  @Override
  public void admit(StorageClass.InStore store) {
    if (isDown(store)) { // a check would hold up all other moves for its timeouts
      throw new FsException(
          Errno.EHOSTDOWN, "store " + store.name() + " is unavailable; see 'distfs stores'");
    }
    context.fences().beforeUploads(store);
  }

  @Override
  public void record(StorageClass.InStore store) {
    context.fences().record(store);
  }

  StoreFences fences() {
    return context.fences();
  }

  boolean isDown(StorageClass of) {
    return monitor.isDown(of);
  }

  private ClusterKey newKey() {
    byte[] bytes = new byte[ClusterKey.BYTES];
    core.parts().platform().secureRandom().nextBytes(bytes);
    return new ClusterKey(ByteString.wrap(bytes));
  }
}
