package io.distfs.server.assembly;

import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.MetaStore;
import io.distfs.server.cluster.DataFolder;
import io.distfs.server.disk.BlockSpace;
import io.distfs.server.disk.DiskArray;
import io.distfs.server.disk.DiskCommands;
import io.distfs.server.disk.DiskMover;
import io.distfs.server.disk.Disks;
import io.distfs.server.disk.RollbackGuard;
import io.distfs.server.metadata.MetadataState;
import io.distfs.server.raft.RaftMember;
import io.distfs.server.scrub.ListedReplicas;
import io.distfs.server.task.Step;
import io.distfs.server.task.TaskRunner;
import io.distfs.server.task.TaskSpec;
import io.distfs.shared.maintenance.DiskRequest;
import io.distfs.shared.route.Routes;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.transport.AdminRpcs;

/** Wires a server's disks: their supervision, moves between them, and their commands. */
final class DiskServices {
  private final ServerCore core;
  private final DiskArray blocks;
  private final DiskMover mover;
  private final DiskCommands commands;

  DiskServices(ServerCore core, DiskArray blocks) {
    this.core = core;
    this.blocks = blocks;
    mover =
        new DiskMover(
            blocks, ListedReplicas.of(core.state(), core.id())::row, Scheduler.current()::nanos);
    core.exportMaintenance("disk_drain", mover::bytesMoved);
    commands = new DiskCommands(blocks.disks());
  }

  /**
   * Begins to open the disks. Their supervision ends last, since it frees threads that wait for a
   * hung one.
   */
  static DiskArray open(
      ServerWiring.Parts server, DataFolder folder, RollbackGuard guard, TaskRunner tasks) {
    ServerSettings settings = server.settings();
    Platform platform = server.parts().platform();
    Closing closing = server.closing();
    BlockSpace space = new BlockSpace(settings.capacityBytes(), settings.blockFileBytes());
    Disks disks =
        closing.add(
            "block store",
            new Disks(
                new Disks.Parts(
                    folder.layout(),
                    folder.self().uuid(),
                    guard,
                    () -> settings.live().get().disks(),
                    (directory, holdsMetadata) ->
                        space.of(platform.filesystem(directory), holdsMetadata),
                    platform::openBlocks,
                    server.metrics())));
    closing
        .add("disk supervision", tasks.lane("distfs-disks"))
        .repeat(TaskSpec.of("disks", TaskSpec.Scope.UNTIL_CLOSED, Disks.TICK), disks::tick);
    return new DiskArray(disks);
  }

  /** What the disks record of a running server's metadata. */
  static RollbackGuard.Progress progress(MetadataState state, RaftMember raft) {
    return new RollbackGuard.Progress(

        // With other servers, an entry can be applied before this server has fsynced it.
        () -> Math.min(state.appliedIndex(), raft.durableIndex()),
        () -> {
          try (MetaStore.Snapshot snapshot = state.snapshot()) {
            return new StateFacts(snapshot).nextBlock();
          }
        });
  }

  void schedule(Closing closing) {
    closing
        .add("disk moves", core.tasks().lane("distfs-disk-moves", blocks.opened()))
        .start(TaskSpec.onEveryServer("disk-moves", Disks.TICK), () -> Step.of(mover.step()));
  }

  void register(Routes routes) {
    routes.serveOnTarget(
        AdminRpcs.DISK_ADMIN, DiskRequest::server, core.pools().maintenance(), commands::execute);
  }
}
