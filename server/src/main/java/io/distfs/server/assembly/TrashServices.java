package io.distfs.server.assembly;

import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.MetaStore;
import io.distfs.server.metadata.SystemCommands;
import io.distfs.server.task.TaskSpec;
import io.distfs.server.trash.TrashKeeper;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.runtime.Scheduler;
import java.time.Duration;

/** Wires the leader's work for the trash. */
final class TrashServices {
  private static final Duration PERIOD = Duration.ofMillis(500);
  private static final long COMMIT_SECONDS_MAX = 60;

  private final ServerCore core;
  private final SystemCommands commands;
  private final TrashKeeper keeper;

  TrashServices(ServerCore core, MetadataServices metadata) {
    this.core = core;
    this.commands = metadata.commands();
    keeper =
        new TrashKeeper(
            new TrashKeeper.Parts(
                core.state()::snapshot,
                this::commit,
                commands::isBlocked,
                () -> core.board().provenSpace(core.state().clusterMap()),
                this::isCollecting,
                () -> ServerWiring.wallClock().seconds(),
                Scheduler.current()::nanos));
    core.maintenance().addActivities(keeper::activities);
    metadata.space().makeRoomBy(keeper::makeRoom);
  }

  void schedule(Closing closing) {
    closing
        .add("trash", core.tasks().lane("distfs-trash"))
        .start(TaskSpec.onLeader("trash", PERIOD).withOwnStatus(), keeper);
  }

  /** At a shutdown, a command may be waiting for a lease that no mount can release any more. */
  private Outcome commit(Mutation command) {
    if (core.tasks().isCancelled()) {
      throw new FsException(Errno.EAGAIN, "this server no longer leads, or is stopping");
    }
    return core.tasks()
        .await(
            Scheduler.current()
                .orTimeout(commands.proposeGated(command), Duration.ofSeconds(COMMIT_SECONDS_MAX)));
  }

  private boolean isCollecting() {
    try (MetaStore.Snapshot snapshot = core.state().snapshot()) {
      return core.state().hasFreeOrphan() || new StateFacts(snapshot).hasReclaims();
    }
  }
}
